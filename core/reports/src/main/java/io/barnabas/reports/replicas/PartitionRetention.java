package io.barnabas.reports.replicas;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Explains why retention and compaction have not removed the oldest records of a partition.
 *
 * @param oldest the oldest segment, which may be the active one
 * @param rollsAfterMs the first record with a later timestamp begins a new segment; empty if the
 *     active segment is empty. It also rolls when it reaches {@code segmentBytes}
 * @param expiresAtMs when retention.ms ends for the oldest segment
 * @param nextCheckMs when retention is applied next
 * @param compaction empty unless cleanup.policy includes compact
 */
public record PartitionRetention(
    int partition,
    Settings settings,
    long bytes,
    int segments,
    long logStartOffset,
    long logEndOffset,
    Segment oldest,
    Segment active,
    OptionalLong rollsAfterMs,
    Deletion deletion,
    OptionalLong expiresAtMs,
    long nextCheckMs,
    Optional<Compaction> compaction) {
  /** The topic's effective retention and compaction settings. -1 means no limit. */
  public record Settings(
      List<String> cleanupPolicy,
      long retentionMs,
      long retentionBytes,
      long segmentMs,
      long segmentBytes,
      double minCleanableDirtyRatio,
      long minCompactionLagMs,
      long deleteRetentionMs) {}

  /**
   * The size and timestamps of one log segment.
   *
   * @param firstTimestampMs the timestamp of its first batch; not known for every segment after a
   *     restart
   */
  public record Segment(
      long baseOffset, long bytes, OptionalLong firstTimestampMs, OptionalLong maxTimestampMs) {}

  /** Why the oldest segment is not deleted. */
  public enum Deletion {
    /** There is nothing to delete, because the log is empty. */
    EMPTY,
    /** Segments are not deleted, because cleanup.policy does not include delete. */
    NO_DELETE_POLICY,
    /** Neither retention.ms nor retention.bytes is set. */
    NO_LIMIT,
    /** The oldest segment has expired, and the next retention check will delete it. */
    NEXT_CHECK,
    /** The oldest segment is due for deletion, but has records above the high watermark. */
    NOT_REPLICATED,
    /** The oldest segment is kept because its newest timestamp is in the future. */
    FUTURE_TIMESTAMP,
    /**
     * The log exceeds a retention limit, but its only segment is the active one, which has newer
     * records.
     */
    ACTIVE_SEGMENT,
    /**
     * The log exceeds a retention limit, but the oldest segment still has records to retain, and is
     * deleted only as a whole.
     */
    PARTLY_RETAINED,
    /** The log is within its retention limits. */
    WITHIN_LIMITS,
    UNKNOWN
  }

  /**
   * The state of a partition's compaction.
   *
   * @param firstDirtyOffset the first offset that is not compacted
   * @param dirtyRatio the uncompacted fraction of the segments that may be compacted now
   */
  public record Compaction(State state, long firstDirtyOffset, double dirtyRatio) {
    /** What compaction waits for. */
    public enum State {
      /** All records are compacted. */
      DONE,
      /** The cleaner will compact the log in its next round. */
      DUE,
      /** log.cleaner.enable is false. */
      CLEANER_OFF,
      /** The cleaner has failed on this log; the node's log output says why. */
      UNCLEANABLE,
      /** The log is being moved to another directory. */
      MOVING,
      /** All records that are not compacted are in the active segment. */
      ACTIVE_SEGMENT,
      OPEN_TRANSACTION,
      /** The next segment to compact has records above the high watermark. */
      NOT_REPLICATED,
      /** The next segment to compact is younger than min.compaction.lag.ms. */
      MIN_COMPACTION_LAG,
      /** The dirty ratio is not above min.cleanable.dirty.ratio. */
      DIRTY_RATIO,
      UNKNOWN
    }
  }
}
