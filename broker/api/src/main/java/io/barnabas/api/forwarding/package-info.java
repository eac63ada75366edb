/**
 * Forwards requests from any node to the active controller, without interpreting them.
 *
 * <p>A node responds to a change only after its own metadata image contains it. A request is
 * retried only if it cannot have changed anything. Start at {@link
 * io.barnabas.api.forwarding.Forwarder}.
 */
@NullMarked
package io.barnabas.api.forwarding;

import org.jspecify.annotations.NullMarked;
