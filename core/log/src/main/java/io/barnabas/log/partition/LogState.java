package io.barnabas.log.partition;

import io.barnabas.log.segment.Segment;
import java.util.Collections;
import java.util.List;

/**
 * The state of a log that readers see. Immutable: each change replaces it.
 *
 * @param segments at least one, in the order of their offsets
 * @param startOffset the first offset that may be read
 * @param endOffset the offset that the next record gets
 * @param activeBytes the size of the last segment up to its last complete append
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

  /** The last segment that begins at or below an offset, or the first. */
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

  /** The index of the first of some full segments; -1 unless they are all here, in this order. */
  int indexOfFull(List<Segment> full) {
    return Collections.indexOfSubList(segments.subList(0, segments.size() - 1), full);
  }

  /** The offset behind the records of a segment. */
  public long endOffsetOf(int index) {
    return index == segments.size() - 1 ? endOffset : segments.get(index + 1).baseOffset;
  }

  LogState withSegments(List<Segment> others) {
    return new LogState(others, startOffset, endOffset, activeBytes);
  }

  LogState withStart(long offset) {
    return new LogState(segments, offset, endOffset, activeBytes);
  }

  /** Whether the segments still have records below the start offset. */
  public boolean hasDeletedRecords() {
    return segments.getFirst().baseOffset < startOffset;
  }
}
