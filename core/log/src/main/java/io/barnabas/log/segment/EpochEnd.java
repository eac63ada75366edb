package io.barnabas.log.segment;

/**
 * Where a leader epoch ended, as OffsetForLeaderEpoch reports.
 *
 * @param epoch the greatest epoch not above the one asked for, or -1 if unknown
 * @param endOffset the start of the next epoch or the log end, or -1 if unknown
 */
public record EpochEnd(int epoch, long endOffset) {}
