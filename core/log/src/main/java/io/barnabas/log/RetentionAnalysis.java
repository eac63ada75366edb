package io.barnabas.log;

import io.barnabas.log.compaction.Cleaner;
import io.barnabas.log.partition.CleanableRange;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.partition.LogState;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.reports.replicas.PartitionRetention.Compaction;
import io.barnabas.reports.replicas.PartitionRetention.Deletion;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Explains why a log still has its oldest records, by the rules of {@code LogRetention} and {@link
 * Cleaner}. It reads one snapshot of the log's state, and takes no lock.
 */
final class RetentionAnalysis {
  /**
   * How far a record's timestamp may be in the future before the report names it as the reason why
   * a segment is retained.
   */
  private static final long CLOCK_SKEW_MS = 60_000;

  private final LogParts log;
  private final Optional<Cleaner> cleaner;
  private final LogConfig config;
  private final LogState state;
  private final long highWatermark;
  private final long nowMs;

  RetentionAnalysis(LogParts log, Optional<Cleaner> cleaner) {
    this.log = log;
    this.cleaner = cleaner;
    config = log.context().config();
    state = log.segments().state();
    highWatermark = log.segments().replicatedEnd();
    nowMs = log.context().nowMs();
  }

  PartitionRetention report(long untilCheckMs) {
    Segment active = state.segments().getLast();
    long oldestMs = state.segments().getFirst().maxTimestamp();
    boolean expires = hasDeletePolicy() && config.retentionMs() >= 0 && oldestMs >= 0;
    return new PartitionRetention(
        log.context().id.partition(),
        new PartitionRetention.Settings(
            config.cleanupPolicy().stream().sorted().toList(),
            config.retentionMs(),
            config.retentionBytes(),
            config.segmentMs(),
            config.segmentBytes(),
            config.minCleanableDirtyRatio(),
            config.minCompactionLagMs(),
            config.deleteRetentionMs()),
        state.sizeBytes(),
        state.segments().size(),
        state.startOffset(),
        state.endOffset(),
        describeSegment(0),
        describeSegment(state.segments().size() - 1),
        state.activeBytes() == 0
            ? OptionalLong.empty()
            : OptionalLong.of(
                saturatedAdd(active.startedMs(), log.appender().maxSegmentAgeMs(active, config))),
        deletionState(),
        expires
            ? OptionalLong.of(saturatedAdd(oldestMs, config.retentionMs()))
            : OptionalLong.empty(),
        saturatedAdd(nowMs, untilCheckMs),
        config.isCompacted() ? Optional.of(compactionReport()) : Optional.empty());
  }

  private boolean hasDeletePolicy() {
    return config.cleanupPolicy().contains("delete");
  }

  private Deletion deletionState() {
    Segment oldest = state.segments().getFirst();
    if (state.sizeBytes() == 0) {
      return Deletion.EMPTY;
    } else if (!isActive(0) && state.endOffsetOf(0) <= state.startOffset()) {
      return Deletion.NEXT_CHECK;
    } else if (!hasDeletePolicy()) {
      return Deletion.NO_DELETE_POLICY;
    } else if (config.retentionMs() < 0 && config.retentionBytes() < 0) {
      return Deletion.NO_LIMIT;
    }
    long surplusBytes =
        config.retentionBytes() < 0 ? -1 : state.sizeBytes() - config.retentionBytes();
    if (isExpired(oldest.maxTimestamp()) || surplusBytes >= state.bytesOf(0)) {
      return state.endOffsetOf(0) > highWatermark ? Deletion.NOT_REPLICATED : Deletion.NEXT_CHECK;
    } else if (config.retentionMs() >= 0 && oldest.maxTimestamp() > nowMs + CLOCK_SKEW_MS) {
      return Deletion.FUTURE_TIMESTAMP;
    } else if (surplusBytes > 0 || isExpired(oldest.firstTimestamp())) {
      return isActive(0) ? Deletion.ACTIVE_SEGMENT : Deletion.PARTLY_RETAINED;
    }
    return Deletion.WITHIN_LIMITS;
  }

  private boolean isExpired(long timestampMs) {
    return config.retentionMs() >= 0
        && timestampMs >= 0
        && nowMs - timestampMs > config.retentionMs();
  }

  private Compaction compactionReport() {
    long stable = log.producers().lastStableOffset(highWatermark);
    CleanableRange cleanable = log.compaction().estimateCleanableRange(state, stable);
    return new Compaction(
        compactionState(cleanable, stable), cleanable.firstDirty(), cleanable.dirtyRatio());
  }

  private Compaction.State compactionState(CleanableRange cleanable, long lastStableOffset) {
    int next = state.indexOf(cleanable.firstDirty());
    if (cleanable.firstDirty() >= state.endOffset()) {
      return Compaction.State.DONE;
    } else if (cleaner.isEmpty()) {
      return Compaction.State.CLEANER_OFF;
    } else if (cleaner.get().isUncleanable(log)) {
      return Compaction.State.UNCLEANABLE;
    } else if (log.compaction().isMoving()) {
      return Compaction.State.MOVING;
    } else if (cleanable.isDue(config)) {
      return Compaction.State.DUE;
    } else if (cleanable.dirtyBytes() > 0) {
      return Compaction.State.DIRTY_RATIO;
    } else if (isActive(next)) {
      return Compaction.State.ACTIVE_SEGMENT;
    } else if (lastStableOffset < state.endOffsetOf(next)) {
      return lastStableOffset < highWatermark
          ? Compaction.State.OPEN_TRANSACTION
          : Compaction.State.NOT_REPLICATED;
    }
    return config.minCompactionLagMs() > 0
        ? Compaction.State.MIN_COMPACTION_LAG
        : Compaction.State.DIRTY_RATIO;
  }

  private PartitionRetention.Segment describeSegment(int index) {
    Segment segment = state.segments().get(index);
    return new PartitionRetention.Segment(
        segment.baseOffset,
        state.bytesOf(index),
        timestampIfKnown(segment.firstTimestamp()),
        timestampIfKnown(segment.maxTimestamp()));
  }

  private boolean isActive(int index) {
    return index == state.segments().size() - 1;
  }

  private static OptionalLong timestampIfKnown(long timestampMs) {
    return timestampMs < 0 ? OptionalLong.empty() : OptionalLong.of(timestampMs);
  }

  private static long saturatedAdd(long timeMs, long delayMs) {
    return timeMs + Math.min(delayMs, Long.MAX_VALUE - Math.max(0, timeMs));
  }
}
