/**
 * Binds the HTTP listeners of the console and of the schema registry. Start at {@link
 * io.barnabas.server.http.HttpListeners}.
 */
@NullMarked
package io.barnabas.server.http;

import org.jspecify.annotations.NullMarked;
