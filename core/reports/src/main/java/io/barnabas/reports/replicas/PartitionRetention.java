package io.barnabas.reports.replicas;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What keeps the oldest records of a partition.
 *
 * @param oldest the oldest segment, which may be the active one
 * @param rollsAfterMs the first record with a later timestamp begins a new segment; empty if the
 *     active segment is empty. It also rolls when it has {@code segmentBytes}
 * @param expiresAtMs when retention.ms ends for the oldest segment
 * @param nextCheckMs when retention is applied next
 * @param compaction empty unless cleanup.policy has compact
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
  /** The topic's settings in effect. -1 means no limit. */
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
   * One segment.
   *
   * @param firstTimestampMs of its first batch; not known for every segment after a restart
   */
  public record Segment(
      long baseOffset, long bytes, OptionalLong firstTimestampMs, OptionalLong maxTimestampMs) {}

  /** Why the oldest segment is not deleted. */
  public enum Deletion {
    /** The log has no bytes. */
    EMPTY,
    /** cleanup.policy lacks delete. */
    NO_DELETE_POLICY,
    /** Neither retention.ms nor retention.bytes is set. */
    NO_LIMIT,
    /** The next check deletes it. */
    NEXT_CHECK,
    /** It is due, but has records above the high watermark. */
    NOT_REPLICATED,
    /** Its newest timestamp is in the future. */
    FUTURE_TIMESTAMP,
    /** The log is beyond a limit, but its only segment is the active one, with newer records. */
    ACTIVE_SEGMENT,
    /** The log is beyond a limit, but a segment is deleted only as a whole. */
    PARTLY_RETAINED,
    /** The log is within its limits. */
    WITHIN_LIMITS,
    UNKNOWN
  }

  /**
   * The state of compaction.
   *
   * @param firstDirtyOffset the first offset that is not compacted
   * @param dirtyRatio of the segments that may be compacted now
   */
  public record Compaction(State state, long firstDirtyOffset, double dirtyRatio) {
    /** What compaction waits for. */
    public enum State {
      /** All records are compacted. */
      DONE,
      /** The cleaner takes the log in its next round. */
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
      /** The next segment has records above the high watermark. */
      NOT_REPLICATED,
      /** The next segment is younger than min.compaction.lag.ms. */
      MIN_COMPACTION_LAG,
      /** The dirty ratio is not above min.cleanable.dirty.ratio. */
      DIRTY_RATIO,
      UNKNOWN
    }
  }
}
