/**
 * Owns the state machine of a partition of {@code __consumer_offsets}: groups and their committed
 * offsets, in Kafka's record formats. Its decisions depend only on their arguments. Start at {@link
 * io.barnabas.coordinator.group.GroupMachine}, which hands each command to the package of its
 * protocol.
 */
@NullMarked
package io.barnabas.coordinator.group;

import org.jspecify.annotations.NullMarked;
