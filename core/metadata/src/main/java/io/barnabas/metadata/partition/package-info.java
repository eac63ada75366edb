/**
 * Owns leader election, the ISR and the log directories of replicas. Start at {@link
 * io.barnabas.metadata.partition.PartitionChange}, through which every change of a partition goes.
 */
@NullMarked
package io.barnabas.metadata.partition;

import org.jspecify.annotations.NullMarked;
