/**
 * This node's part in the control of the cluster. The control loop decides changes, has the quorum
 * make them durable, and publishes the resulting image. The package also checks which node and
 * cluster a data directory belongs to.
 *
 * <p>A request is answered only after its change was committed and all listeners on this node have
 * the new image. Start at {@link io.barnabas.control.Controller}.
 */
@NullMarked
package io.barnabas.control;

import org.jspecify.annotations.NullMarked;
