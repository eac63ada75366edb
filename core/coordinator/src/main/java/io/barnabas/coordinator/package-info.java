/**
 * Owns the contract of a state machine over an internal topic, and the values that such machines
 * share. Pure functions decide each command on immutable state. Start at {@link
 * io.barnabas.coordinator.StateMachine}; {@link io.barnabas.coordinator.RemoteTasks} is for
 * machines that need other nodes.
 *
 * <p>The package {@code runtime} runs the machines. Each machine lives in its feature.
 */
@NullMarked
package io.barnabas.coordinator;

import org.jspecify.annotations.NullMarked;
