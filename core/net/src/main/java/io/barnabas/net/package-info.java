/**
 * Owns the contract between client connections and request handlers. Start at {@link
 * io.barnabas.net.Call}, the view that an {@link io.barnabas.net.ApiHandler} has of a request. The
 * connections themselves are in {@code net.server}.
 *
 * <p>A connection's reading thread parses a request, has {@link io.barnabas.net.Admission} check
 * it, and runs its handler. The handler must not block, and any thread may respond later. Each call
 * ends exactly once, and responses are sent in the order of the requests.
 */
@NullMarked
package io.barnabas.net;

import org.jspecify.annotations.NullMarked;
