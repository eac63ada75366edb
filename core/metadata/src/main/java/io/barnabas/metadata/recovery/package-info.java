/**
 * Owns what the cluster metadata records about replicas that may have lost records: the health of
 * each replica, and the conditions under which the ISR of a partition cannot be trusted.
 *
 * <p>All types are immutable values. The controller sets them in {@code PartitionChange}, and a
 * broker acts on them in {@code RecoveryTable}. Each change of a replica's health begins a new
 * generation, so that a late report cannot undo it. Start at {@link
 * io.barnabas.metadata.recovery.ReplicaHealth}.
 */
@NullMarked
package io.barnabas.metadata.recovery;

import org.jspecify.annotations.NullMarked;
