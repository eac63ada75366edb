/**
 * Owns the connections of clients: framing, authentication and its throttles, the two threads of a
 * connection, the order of responses, and the counts and times of requests.
 *
 * <p>Each request gets one response, in the order of the requests. A client's mistake costs only
 * its own connection. Start at {@link io.barnabas.net.server.ClientServer}.
 */
@NullMarked
package io.barnabas.net.server;

import org.jspecify.annotations.NullMarked;
