/**
 * Owns the core of the protocols in which the coordinator assigns the work: epochs, targets,
 * reconciliation and their records. Start at {@link io.barnabas.groups.epoch.EpochGroup}.
 *
 * <p>A protocol implements {@link io.barnabas.groups.epoch.EpochGroup} and {@link
 * io.barnabas.groups.epoch.EpochMember}, extends {@link io.barnabas.groups.epoch.EpochRecords} and
 * {@link io.barnabas.groups.epoch.Membership}, and is listed in {@code GroupMachine} or by its
 * {@code GroupExtension}.
 */
@NullMarked
package io.barnabas.groups.epoch;

import org.jspecify.annotations.NullMarked;
