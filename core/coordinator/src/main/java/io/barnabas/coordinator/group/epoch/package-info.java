/**
 * Owns the core of the protocols in which the coordinator assigns the work: epochs, targets,
 * reconciliation and their records. Start at {@link
 * io.barnabas.coordinator.group.epoch.EpochGroup}.
 *
 * <p>A protocol implements {@link io.barnabas.coordinator.group.epoch.EpochGroup} and {@link
 * io.barnabas.coordinator.group.epoch.EpochMember}, extends {@link
 * io.barnabas.coordinator.group.epoch.EpochRecords} and {@link
 * io.barnabas.coordinator.group.epoch.Membership}, and is listed in {@code GroupMachine}.
 */
@NullMarked
package io.barnabas.coordinator.group.epoch;

import org.jspecify.annotations.NullMarked;
