/**
 * Owns the node's table of clients: their traffic, refusals and request times, and the connections
 * that failed. It is bounded in bytes, has no thread, and keeps a client for an hour after its last
 * connection. Start at {@link io.barnabas.net.clients.ClientTable}.
 */
@NullMarked
package io.barnabas.net.clients;

import org.jspecify.annotations.NullMarked;
