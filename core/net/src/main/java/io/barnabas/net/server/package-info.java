/**
 * Owns the connections of clients: framing, authentication, the two threads of a connection, and
 * the order of responses.
 *
 * <p>Each request gets one response, in the order of the requests. A client's mistake costs only
 * its own connection. Start at {@link io.barnabas.net.server.ClientServer}.
 */
@NullMarked
package io.barnabas.net.server;

import org.jspecify.annotations.NullMarked;
