/**
 * State machines over internal topics. The node that leads a partition rebuilds its state from the
 * records. Pure functions decide each command on immutable values. The answer leaves when the
 * records of the decision are replicated. Knows nothing of sockets.
 *
 * <p>Start at {@link io.barnabas.coordinator.StateMachine}, then {@link
 * io.barnabas.coordinator.Coordinator}, which runs one for each partition that this node leads.
 * {@link io.barnabas.coordinator.RemoteTasks} is for state machines that need other nodes.
 */
@NullMarked
package io.barnabas.coordinator;

import org.jspecify.annotations.NullMarked;
