/**
 * Owns the contract of a state machine over an internal topic, and the values that such machines
 * share. The group, transaction and share coordinators are such machines, each in its own feature
 * module.
 *
 * <p>A machine is a set of pure functions on an immutable state. Each maps a command to records, a
 * new state and effects, and replaying the records must yield the same persistent state. The
 * package {@code runtime} has all threads and locks.
 *
 * <p>Start at {@link io.barnabas.coordinator.StateMachine}; {@link
 * io.barnabas.coordinator.RemoteTasks} is for machines that need work done on other nodes.
 */
@NullMarked
package io.barnabas.coordinator;

import org.jspecify.annotations.NullMarked;
