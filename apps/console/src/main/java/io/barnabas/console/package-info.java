/**
 * A node's HTTP listener: the pages with its health and its metrics, and the way to the web
 * console. Start at {@link io.barnabas.console.Console}.
 */
@NullMarked
package io.barnabas.console;

import org.jspecify.annotations.NullMarked;
