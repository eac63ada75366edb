package io.barnabas.queues.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pcollections.TreePMap;

/**
 * The disjoint ranges of a share partition. Each offset keeps the most advanced state that was
 * written for it, so late and repeated writes do no harm. A change visits only the ranges that it
 * touches.
 *
 * @param finishedCount the number of offsets in finished ranges
 */
record StoredRanges(TreePMap<Long, StateRange> byFirstOffset, long finishedCount) {
  static final StoredRanges EMPTY = new StoredRanges(TreePMap.empty(), 0);

  /** From this number of ranges on, finished neighbours coalesce even if they differ. */
  static final int MAX_EXACT = 32;

  private static final Comparator<StateRange> PROGRESS =
      Comparator.comparing((StateRange range) -> range.state().finished())
          .thenComparing(range -> range.state() == DeliveryState.ARCHIVING)
          .thenComparingInt(StateRange::deliveryCount)
          .thenComparingLong(StateRange::notBeforeMs)
          .thenComparing(StateRange::state)
          .thenComparing(StateRange::cause);

  /** Creates the set from disjoint ranges, without merging any. */
  static StoredRanges of(List<StateRange> ranges) {
    StoredRanges all = EMPTY;
    for (StateRange range : ranges) {
      all = all.plus(range);
    }
    return all;
  }

  int size() {
    return byFirstOffset.size();
  }

  /** Returns the ranges in ascending order of offsets. */
  List<StateRange> list() {
    return List.copyOf(byFirstOffset.values());
  }

  /** Returns the ranges without the offsets below the given start offset. */
  StoredRanges withoutOffsetsBelow(long startOffset) {
    StoredRanges rest = this;
    for (StateRange range : overlapping(0, startOffset - 1)) {
      rest = rest.minus(range);
      if (range.lastOffset() >= startOffset) {
        rest = rest.plus(range.withOffsets(startOffset, range.lastOffset()));
      }
    }
    return rest;
  }

  /**
   * Returns the ranges with a written range merged in. Each offset keeps the more advanced of its
   * stored and written states.
   */
  StoredRanges merge(StateRange written) {
    long first = written.firstOffset();
    long last = written.lastOffset();
    List<StateRange> pieces = new ArrayList<>();
    StoredRanges merged = this;
    long next = first;
    // The direct neighbours take part, because they may coalesce with the written range.
    for (StateRange old : overlapping(first - 1, last + 1)) {
      merged = merged.minus(old);
      append(pieces, old, old.firstOffset(), first - 1);
      append(pieces, written, next, old.firstOffset() - 1);
      append(
          pieces,
          moreAdvanced(old, written),
          Math.max(first, old.firstOffset()),
          Math.min(last, old.lastOffset()));
      append(pieces, old, last + 1, old.lastOffset());
      next = old.lastOffset() + 1;
    }
    append(pieces, written, next, last);
    for (StateRange piece : pieces) {
      merged = merged.plus(piece);
    }
    return merged;
  }

  /**
   * Appends the offsets from first to last with the given state, coalescing them with the last
   * piece if possible. Does nothing if first exceeds last.
   */
  private void append(List<StateRange> pieces, StateRange state, long first, long last) {
    if (first > last) {
      return;
    }
    if (!pieces.isEmpty() && canCoalesce(pieces.getLast(), state)) {
      StateRange before = pieces.removeLast();
      pieces.add(moreAdvanced(before, state).withOffsets(before.firstOffset(), last));
    } else {
      pieces.add(state.withOffsets(first, last));
    }
  }

  private boolean canCoalesce(StateRange one, StateRange other) {
    return (size() >= MAX_EXACT && one.state().finished() && other.state().finished())
        || PROGRESS.compare(one, other) == 0;
  }

  private static StateRange moreAdvanced(StateRange one, StateRange other) {
    return PROGRESS.compare(one, other) >= 0 ? one : other;
  }

  private List<StateRange> overlapping(long first, long last) {
    List<StateRange> descending = new ArrayList<>();
    for (var entry = byFirstOffset.floorEntry(last);
        entry != null && entry.getValue().lastOffset() >= first;
        entry = byFirstOffset.lowerEntry(entry.getKey())) {
      descending.add(entry.getValue());
    }
    return descending.reversed();
  }

  private StoredRanges plus(StateRange range) {
    return new StoredRanges(
        byFirstOffset.plus(range.firstOffset(), range), finishedCount + finishedIn(range));
  }

  private StoredRanges minus(StateRange range) {
    return new StoredRanges(
        byFirstOffset.minus(range.firstOffset()), finishedCount - finishedIn(range));
  }

  private static long finishedIn(StateRange range) {
    return range.state().finished() ? range.count() : 0;
  }
}
