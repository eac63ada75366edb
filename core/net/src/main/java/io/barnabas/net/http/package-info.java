/**
 * A small HTTP/1.1 server over the world's network, which bounds what its clients can hold. Start
 * at {@link io.barnabas.net.http.HttpServer}.
 */
@NullMarked
package io.barnabas.net.http;

import org.jspecify.annotations.NullMarked;
