/**
 * Owns the state machine of a partition of {@code __consumer_offsets}: groups and their committed
 * offsets, in Kafka's record formats. Its decisions depend only on their arguments. Start at {@link
 * io.barnabas.groups.machine.GroupMachine}, which hands each command to the package of its
 * protocol.
 */
@NullMarked
package io.barnabas.groups.machine;

import org.jspecify.annotations.NullMarked;
