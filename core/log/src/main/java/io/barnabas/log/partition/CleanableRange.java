package io.barnabas.log.partition;

import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import java.util.List;
import java.util.OptionalLong;

/**
 * The part of a log that can be compacted now, in whole segments. The segment that contains the
 * first dirty offset counts in both sizes.
 *
 * @param firstDirty the first offset that has not been compacted
 * @param upTo the base offset of the first segment that must not be compacted yet
 * @param cleanBytes the size of the segments that begin below the first dirty offset
 * @param dirtyBytes the size of the segments with dirty records that can be compacted
 * @param overdue whether records have waited for longer than {@code max.compaction.lag.ms}
 */
public record CleanableRange(
    long firstDirty, long upTo, long cleanBytes, long dirtyBytes, boolean overdue) {
  /**
   * Returns the dirty bytes as a fraction of the clean and dirty bytes together, or 0 if there are
   * none.
   */
  public double dirtyRatio() {
    long all = cleanBytes + dirtyBytes;
    return all == 0 ? 0 : (double) dirtyBytes / all;
  }

  /**
   * Returns whether the log should be compacted, because its dirty ratio exceeds {@code
   * min.cleanable.dirty.ratio} or its dirty records are overdue.
   */
  public boolean isDue(LogConfig config) {
    return (overdue && dirtyBytes > 0) || dirtyRatio() > config.minCleanableDirtyRatio();
  }

  /**
   * Returns the first offset that has not been compacted. That is the log start offset if the
   * checkpointed offset is missing or outside the log.
   */
  static long firstDirty(LogState state, OptionalLong known) {
    long from = known.orElse(state.startOffset());
    return from < state.startOffset() || from > state.endOffset() ? state.startOffset() : from;
  }

  /** Returns the base offset of the segment that contains an offset. */
  public static long baseOffsetOfSegmentAt(LogState state, long offset) {
    return state.segments().get(state.indexOf(offset)).baseOffset;
  }

  /**
   * Computes the cleanable range for one snapshot of a log's state.
   *
   * @param below the offset from which on records must not be compacted
   * @param earliestMs the earliest timestamp of a dirty segment
   */
  static CleanableRange of(
      LogState state, long firstDirty, long below, LogConfig config, long nowMs, long earliestMs) {
    List<Segment> segments = state.segments();
    long limit = Math.min(below, state.active().baseOffset);
    if (config.minCompactionLagMs() > 0) {
      int first = state.indexOf(firstDirty);
      for (Segment segment : segments.subList(first, segments.size() - 1)) {
        if (segment.maxTimestamp() > nowMs - config.minCompactionLagMs()) {
          limit = Math.min(limit, segment.baseOffset);
        }
      }
    }
    long upTo = baseOffsetOfSegmentAt(state, Math.max(firstDirty, limit));
    long dirtyFrom = baseOffsetOfSegmentAt(state, Math.min(firstDirty, upTo));
    long clean = 0;
    long dirty = 0;
    for (Segment segment : segments) {
      clean += segment.baseOffset < firstDirty ? segment.size() : 0;
      boolean inDirty = segment.baseOffset >= dirtyFrom && segment.baseOffset < upTo;
      dirty += inDirty ? segment.size() : 0;
    }
    boolean overdue = earliestMs < nowMs - Math.max(0, config.maxCompactionLagMs());
    return new CleanableRange(firstDirty, upTo, clean, dirty, overdue);
  }
}
