/**
 * The node: builds its parts from the other modules, starts and stops them in order, and decides
 * whether it can go on when a part fails for good. Start at {@link io.barnabas.server.Node}.
 */
@NullMarked
package io.barnabas.server;

import org.jspecify.annotations.NullMarked;
