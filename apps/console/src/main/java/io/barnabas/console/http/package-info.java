/** A small HTTP server for pages that are read and never changed, over the world's network. */
@NullMarked
package io.barnabas.console.http;

import org.jspecify.annotations.NullMarked;
