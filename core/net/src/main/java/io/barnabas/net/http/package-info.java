/**
 * A small HTTP/1.1 server on the {@code World}'s network, which bounds the connections, memory and
 * time that its clients can use. Start at {@link io.barnabas.net.http.HttpServer}.
 *
 * <p>Each connection has a virtual thread and a deadline. At the connection limit a new connection
 * replaces an old one, so health checks always get through. Slow requests run on the platform
 * threads of {@link io.barnabas.net.http.Workers}.
 */
@NullMarked
package io.barnabas.net.http;

import org.jspecify.annotations.NullMarked;
