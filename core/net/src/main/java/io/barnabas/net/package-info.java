/**
 * The connections of clients: framing, the two threads of a connection, answers in order, limits on
 * memory. This package treats requests as messages of the protocol, which {@link
 * io.barnabas.net.ApiHandler}s carry out.
 *
 * <p>It promises that each request is answered once, in the order of the requests, and that a
 * client's mistake costs only its own connection. Start at {@link io.barnabas.net.Call}, the
 * handlers' view of a request, then read {@link io.barnabas.net.ClientServer}.
 */
@NullMarked
package io.barnabas.net;

import org.jspecify.annotations.NullMarked;
