/**
 * A node's HTTP pages with its health and its metrics, for people and monitoring. This package
 * reads a view of the node and changes nothing.
 */
@NullMarked
package io.barnabas.console;

import org.jspecify.annotations.NullMarked;
