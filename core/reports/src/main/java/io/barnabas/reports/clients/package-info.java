/**
 * What a node knows about its clients: their traffic, refusals and request times, and the
 * connections that failed. Start at {@link io.barnabas.reports.clients.ClientsQuery}.
 */
@NullMarked
package io.barnabas.reports.clients;

import org.jspecify.annotations.NullMarked;
