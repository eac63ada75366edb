package io.barnabas.log.segment;

/**
 * The part of an aborted transaction that is in one partition.
 *
 * @param lastOffset of the marker that ended it
 * @param lastStableOffset of the partition when the marker was written
 */
public record AbortedTransaction(
    long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
