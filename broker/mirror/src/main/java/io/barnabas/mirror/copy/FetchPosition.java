package io.barnabas.mirror.copy;

/**
 * What a fetch asks of one partition.
 *
 * @param lastEpoch the epoch of the batch before the offset, by which the source notices a
 *     divergence; -1 if it is not known
 */
record FetchPosition(CopiedPartition partition, SourceRoute route, long offset, int lastEpoch) {}
