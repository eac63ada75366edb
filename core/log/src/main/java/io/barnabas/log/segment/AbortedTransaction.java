package io.barnabas.log.segment;

/**
 * The part of an aborted transaction that is in one partition.
 *
 * @param lastOffset the offset of the abort marker
 * @param lastStableOffset the partition's last stable offset when the marker was written
 */
public record AbortedTransaction(
    long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
