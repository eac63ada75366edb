/**
 * Owns the controller. Its loop decides commands, commits their metadata records through the
 * quorum, and publishes the resulting metadata image.
 *
 * <pre>
 * submit → RequestQueues → DecisionBatch → quorum → CommittedState → ImageListeners → response
 * </pre>
 *
 * <p>A response is sent only after its change is committed and all listeners on this node have the
 * new image. At most one entry is in flight, and an entry applies only to the image on which it was
 * decided.
 *
 * <p>One control thread decides commands and calls the listeners. The quorum's thread applies
 * committed entries. One monitor guards the queues and wakes the control thread; the image is read
 * without locks. Start at {@link io.barnabas.control.Controller}.
 */
@NullMarked
package io.barnabas.control;

import org.jspecify.annotations.NullMarked;
