package io.barnabas.log.recovery;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import java.util.Comparator;

/**
 * A summary of one replica's log, for a comparison with the other replicas.
 *
 * @param readableEnd the offset after the last readable batch, with that batch's leader epoch
 * @param startOffset the log start offset, or 0 if the log is not served
 * @param highWatermark the high watermark as far as the replica knows it, or 0 if its log is not
 *     open
 * @param knownEndOffset the offset up to which the replica is known to have had records, or should
 *     have them
 * @param unreadableOffsets how many offsets below the readable end the replica is known to lack
 */
public record ReplicaLog(
    LogCondition condition,
    EpochEnd readableEnd,
    long startOffset,
    long highWatermark,
    long knownEndOffset,
    long unreadableOffsets) {
  /** Orders logs by the leader epoch of their last record, and then by their end offset. */
  public static final Comparator<ReplicaLog> BY_NEWEST_RECORD =
      Comparator.comparingInt((ReplicaLog log) -> log.readableEnd.epoch())
          .thenComparingLong(ReplicaLog::endOffset);

  public static ReplicaLog intact(EpochEnd end, long highWatermark) {
    return new ReplicaLog(LogCondition.INTACT, end, 0, highWatermark, end.endOffset(), 0);
  }

  /** Returns a copy of this summary with the given log start offset. */
  public ReplicaLog startingAt(long offset) {
    return new ReplicaLog(
        condition, readableEnd, offset, highWatermark, knownEndOffset, unreadableOffsets);
  }

  /**
   * Returns the summary of a log with an unreadable tail that may or may not have been
   * acknowledged.
   */
  public static ReplicaLog ambiguous(EpochEnd readableEnd) {
    return new ReplicaLog(
        LogCondition.AMBIGUOUS_TAIL, readableEnd, 0, 0, readableEnd.endOffset(), 0);
  }

  public boolean isIntact() {
    return condition == LogCondition.INTACT;
  }

  /** Returns whether the log is known to lack records that it once had, or should have. */
  public boolean isDamaged() {
    return !isIntact() && condition != LogCondition.AMBIGUOUS_TAIL;
  }

  public long endOffset() {
    return readableEnd.endOffset();
  }
}
