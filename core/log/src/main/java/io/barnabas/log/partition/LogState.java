package io.barnabas.log.partition;

import io.barnabas.log.segment.Segment;
import java.util.Collections;
import java.util.List;

/**
 * An immutable snapshot of a log's segments and offsets, which readers use without a lock. Each
 * change replaces it.
 *
 * @param segments at least one segment, in offset order
 * @param startOffset the first offset that may be read
 * @param endOffset the offset that the next record gets
 * @param activeBytes the size of the active segment up to its last complete append
 */
public record LogState(List<Segment> segments, long startOffset, long endOffset, int activeBytes) {
  public LogState {
    segments = List.copyOf(segments);
  }

  Segment active() {
    return segments.getLast();
  }

  public int bytesOf(int index) {
    return index == segments.size() - 1 ? activeBytes : segments.get(index).size();
  }

  public long sizeBytes() {
    long bytes = 0;
    for (int i = 0; i < segments.size(); i++) {
      bytes += bytesOf(i);
    }
    return bytes;
  }

  /**
   * Returns the index of the last segment whose base offset is at most the given offset, or 0 if
   * there is none.
   */
  public int indexOf(long offset) {
    int low = 0;
    int high = segments.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (segments.get(middle).baseOffset <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /**
   * Returns the index at which a list of consecutive rolled segments begins in this state, or -1 if
   * they are not all there in this order.
   */
  int indexOfRolledSegments(List<Segment> full) {
    return Collections.indexOfSubList(segments.subList(0, segments.size() - 1), full);
  }

  /** Returns the offset after the last record of the segment with this index. */
  public long endOffsetOf(int index) {
    return index == segments.size() - 1 ? endOffset : segments.get(index + 1).baseOffset;
  }

  LogState withSegments(List<Segment> others) {
    return new LogState(others, startOffset, endOffset, activeBytes);
  }

  LogState withStart(long offset) {
    return new LogState(segments, offset, endOffset, activeBytes);
  }

  /** Returns whether the first segment still contains records below the log start offset. */
  public boolean hasDeletedRecords() {
    return segments.getFirst().baseOffset < startOffset;
  }
}
