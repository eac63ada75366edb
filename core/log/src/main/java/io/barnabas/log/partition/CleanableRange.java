package io.barnabas.log.partition;

import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import java.util.List;
import java.util.OptionalLong;

/**
 * How much of a log can be compacted, in whole segments. The segment with the first dirty offset
 * counts in both sums.
 *
 * @param firstDirty the first offset that was not compacted
 * @param upTo the base offset of the first segment that must stay as it is
 * @param cleanBytes of the segments that begin below the first dirty offset
 * @param dirtyBytes of the segments with dirty records that can be compacted
 * @param overdue whether records have waited for longer than max.compaction.lag.ms
 */
public record CleanableRange(
    long firstDirty, long upTo, long cleanBytes, long dirtyBytes, boolean overdue) {
  /** The dirty part of all these bytes. */
  public double dirtyRatio() {
    long all = cleanBytes + dirtyBytes;
    return all == 0 ? 0 : (double) dirtyBytes / all;
  }

  /** Whether the log is due: dirty enough, or overdue. */
  public boolean isDue(LogConfig config) {
    return (overdue && dirtyBytes > 0) || dirtyRatio() > config.minCleanableDirtyRatio();
  }

  /**
   * The first offset that was not compacted. The log's start if the known one is outside the log.
   */
  static long firstDirty(LogState state, OptionalLong known) {
    long from = known.orElse(state.startOffset());
    return from < state.startOffset() || from > state.endOffset() ? state.startOffset() : from;
  }

  /** The base offset of the segment that has an offset. */
  public static long segmentAt(LogState state, long offset) {
    return state.segments().get(state.indexOf(offset)).baseOffset;
  }

  /**
   * Computes that for one state of a log.
   *
   * @param below the offset from which on records must stay
   * @param earliestMs the earliest time of a dirty segment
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
    long upTo = segmentAt(state, Math.max(firstDirty, limit));
    long dirtyFrom = segmentAt(state, Math.min(firstDirty, upTo));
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
