/**
 * Owns the contract between client connections and request handlers. Start at {@link
 * io.barnabas.net.Call}, the view that an {@link io.barnabas.net.ApiHandler} has of a request. The
 * connections themselves are in {@code net.server}.
 */
@NullMarked
package io.barnabas.net;

import org.jspecify.annotations.NullMarked;
