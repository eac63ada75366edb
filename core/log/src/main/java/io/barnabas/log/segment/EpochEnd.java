package io.barnabas.log.segment;

/**
 * The end of a leader epoch in a log, as an OffsetForLeaderEpoch response reports it.
 *
 * @param epoch the highest epoch that is not above the requested epoch, or -1 if unknown
 * @param endOffset the start offset of the next epoch, or the log end offset, or -1 if unknown
 */
public record EpochEnd(int epoch, long endOffset) {}
