/**
 * Owns the connections of clients: framing, authentication and its throttles, the two threads of a
 * connection, the order of responses, and the counts and times of requests. Start at {@link
 * io.barnabas.net.server.ClientServer}.
 *
 * <pre>
 * reading thread   FrameReader, RequestDispatcher, the API's handler
 *                       |  one PendingCall for each request
 *                  ResponseQueue  (any thread responds, under its monitor)
 *                       |  in the order of the requests
 * writing thread   ResponseWriter
 * </pre>
 *
 * <p>Both threads are virtual. The reading thread writes a response itself if it is ready at once
 * and no earlier one is pending. Responses keep the order of the requests, and a client's mistake
 * affects only its own connection.
 */
@NullMarked
package io.barnabas.net.server;

import org.jspecify.annotations.NullMarked;
