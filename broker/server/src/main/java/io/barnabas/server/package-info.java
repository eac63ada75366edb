/**
 * Assembles a node from the other modules, starts and stops its parts in order, and decides whether
 * it can continue after a part has failed permanently. Start at {@link io.barnabas.server.Node}.
 */
@NullMarked
package io.barnabas.server;

import org.jspecify.annotations.NullMarked;
