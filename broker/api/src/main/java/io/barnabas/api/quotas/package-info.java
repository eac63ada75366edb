/**
 * Owns the quotas of users, client ids and hosts: how much of each the clients of this node have
 * used, and how long they are throttled. Start at {@link io.barnabas.api.quotas.Quotas}.
 */
@NullMarked
package io.barnabas.api.quotas;

import org.jspecify.annotations.NullMarked;
