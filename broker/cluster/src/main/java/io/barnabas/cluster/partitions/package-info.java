/**
 * Owns the APIs for leader elections, the ISR and data directories. Start at {@link
 * io.barnabas.cluster.partitions.PartitionsFeature} and {@link
 * io.barnabas.cluster.partitions.LogDirsFeature}.
 */
@NullMarked
package io.barnabas.cluster.partitions;

import org.jspecify.annotations.NullMarked;
