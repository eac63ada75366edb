/**
 * Share groups (KIP-932): their members, assignments and share partitions. Start with {@link
 * ShareHeartbeats}. The share coordinator stores the state of each share partition. {@link
 * SharePartitions} decides when it is initialized or deleted, and {@link ShareStateTasks} asks for
 * that.
 */
@NullMarked
package io.barnabas.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
