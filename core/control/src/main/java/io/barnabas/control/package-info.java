/**
 * Owns the controller. Its loop decides commands, commits their metadata records through the
 * quorum, and publishes the resulting image.
 *
 * <p>A response is sent only after its change is committed and all listeners on this node have the
 * new image. Start at {@link io.barnabas.control.Controller}.
 */
@NullMarked
package io.barnabas.control;

import org.jspecify.annotations.NullMarked;
