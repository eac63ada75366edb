/**
 * Owns the way of a request from any node to the active controller, and does not interpret it.
 *
 * <p>A client sees an acknowledged change at the node that acknowledged it. A request is repeated
 * only if it cannot have changed anything. Start at {@link io.barnabas.api.forwarding.Forwarder}.
 */
@NullMarked
package io.barnabas.api.forwarding;

import org.jspecify.annotations.NullMarked;
