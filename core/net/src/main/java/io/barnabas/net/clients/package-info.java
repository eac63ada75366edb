/**
 * Owns the node's table of clients: their traffic, refusals and request times, and the connections
 * that failed. The table is bounded in bytes, has no thread, and keeps a client for an hour after
 * its last connection. Start at {@link io.barnabas.net.clients.ClientTable}.
 *
 * <p>Each connection caches its client's row, so a request takes only that row's lock. The table's
 * lock is needed to add a row, to account for a change of its size, and to evict rows.
 */
@NullMarked
package io.barnabas.net.clients;

import org.jspecify.annotations.NullMarked;
