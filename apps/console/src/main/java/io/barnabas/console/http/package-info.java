/**
 * A small HTTP/1.1 server over the world's network, which bounds what its clients can hold. Start
 * at {@link io.barnabas.console.http.HttpServer}.
 */
@NullMarked
package io.barnabas.console.http;

import org.jspecify.annotations.NullMarked;
