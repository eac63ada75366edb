/**
 * Owns leader election, the ISR, the ELR and the data directories of replicas.
 *
 * <p>Each command builds a {@link io.barnabas.metadata.partition.PartitionChange} for each affected
 * partition. That class enforces the invariants: the leader is in the ISR, the ISR is never empty,
 * epochs only grow, and a replica that may lack acknowledged records leads only after a comparison
 * or an unclean election. Start there. All commands are pure functions.
 */
@NullMarked
package io.barnabas.metadata.partition;

import org.jspecify.annotations.NullMarked;
