/**
 * Owns the threads, queues and timers that run a state machine for each partition that this node
 * leads. A new leader replays the partition's records. A response is sent only after the records of
 * its decision are replicated. Start at {@link io.barnabas.coordinator.runtime.Coordinator}.
 */
@NullMarked
package io.barnabas.coordinator.runtime;

import org.jspecify.annotations.NullMarked;
