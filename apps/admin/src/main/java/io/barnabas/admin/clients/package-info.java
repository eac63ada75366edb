/**
 * The clients of a cluster, merged from the reports of its nodes. Start at {@link
 * io.barnabas.admin.clients.ClientsView}.
 */
@NullMarked
package io.barnabas.admin.clients;

import org.jspecify.annotations.NullMarked;
