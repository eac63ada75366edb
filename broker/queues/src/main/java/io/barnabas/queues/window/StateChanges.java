package io.barnabas.queues.window;

import io.barnabas.queues.state.StateRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The changes of delivery states since the last state write, keeping only the newest for each
 * offset.
 */
final class StateChanges {
  private final TreeMap<Long, StateRange> ranges = new TreeMap<>();

  void add(StateRange range) {
    splitAt(range.firstOffset());
    splitAt(range.lastOffset() + 1);
    ranges.subMap(range.firstOffset(), true, range.lastOffset(), true).clear();
    Map.Entry<Long, StateRange> before = ranges.lowerEntry(range.firstOffset());
    long first =
        before != null
                && before
                    .getValue()
                    .equals(range.withOffsets(before.getKey(), range.firstOffset() - 1))
            ? before.getKey()
            : range.firstOffset();
    ranges.put(first, range.withOffsets(first, range.lastOffset()));
  }

  /** Re-adds the changes of a failed write, except where a newer change has replaced them. */
  void restore(List<StateRange> older) {
    List<StateRange> newer = drain(0);
    older.forEach(this::add);
    newer.forEach(this::add);
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /**
   * Removes all changes, and returns those at or above the start offset. Lower offsets are
   * implicitly finished.
   */
  List<StateRange> drain(long startOffset) {
    splitAt(startOffset);
    List<StateRange> drained = List.copyOf(ranges.tailMap(startOffset).values());
    ranges.clear();
    return drained;
  }

  private void splitAt(long offset) {
    Map.Entry<Long, StateRange> entry = ranges.lowerEntry(offset);
    if (entry != null && entry.getValue().lastOffset() >= offset) {
      StateRange range = entry.getValue();
      ranges.put(range.firstOffset(), range.withOffsets(range.firstOffset(), offset - 1));
      ranges.put(offset, range.withOffsets(offset, range.lastOffset()));
    }
  }
}
