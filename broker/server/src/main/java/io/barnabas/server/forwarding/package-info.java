/**
 * Only the active controller can carry out some requests. This package takes them there from any
 * node.
 *
 * <p>A client sees an acknowledged change at the node that acknowledged it. A request is repeated
 * only if it cannot have changed anything. This package does not interpret the requests. Start at
 * {@link io.barnabas.server.forwarding.Forwarder}.
 */
@NullMarked
package io.barnabas.server.forwarding;

import org.jspecify.annotations.NullMarked;
