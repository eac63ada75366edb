/**
 * Owns the threads, queues and timers that run a state machine for each partition of an internal
 * topic that this node leads.
 *
 * <pre>
 * submit → queue → decide → append as one batch → high watermark passes → respond
 * </pre>
 *
 * <p>A new leader first replays the partition's records, on one of a few platform threads. One
 * virtual thread for each partition then decides its commands without a lock; a monitor guards only
 * the queue. A response is sent only after the records of its decision and of all earlier ones are
 * replicated. Other threads read the immutable states directly.
 *
 * <p>Start at {@link io.barnabas.coordinator.runtime.Coordinator}.
 */
@NullMarked
package io.barnabas.coordinator.runtime;

import org.jspecify.annotations.NullMarked;
