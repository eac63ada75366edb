/**
 * What the cluster metadata knows about replicas that may have lost records.
 *
 * <p>Owns the health of each replica, and the conditions under which the ISR of a partition cannot
 * be trusted. The controller sets them in {@code PartitionChange}, and a broker acts on them in
 * {@code RecoveryTable}. Start at {@link io.barnabas.metadata.recovery.ReplicaHealth}.
 */
@NullMarked
package io.barnabas.metadata.recovery;

import org.jspecify.annotations.NullMarked;
