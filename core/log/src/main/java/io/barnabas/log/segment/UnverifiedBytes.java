package io.barnabas.log.segment;

/**
 * Tracks which bytes of a segment have not been verified against their checksums since the file was
 * opened. Bytes that this node has written since count as verified. Thread-safe, although a lost
 * update causes another verification.
 */
public final class UnverifiedBytes {
  private record Stretch(int from, int to) {}

  /** The position below which the segment may have unverified bytes, or 0 once all are verified. */
  private volatile int end;

  /**
   * The byte range that has been verified. One range is enough, because a reader usually continues
   * where it stopped.
   */
  private volatile Stretch compared = new Stretch(0, 0);

  /** Marks the segment's bytes below a position as unverified, when its file is opened. */
  public void markUnverifiedBelow(int position) {
    end = position;
  }

  /** Returns whether no unverified bytes remain. */
  public boolean isEmpty() {
    return end == 0;
  }

  /** Returns whether a byte range contains bytes that have not been verified. */
  public boolean hasUnverifiedIn(int from, int to) {
    Stretch known = compared;
    int last = Math.min(to, end);
    return from < last && (from < known.from || last > known.to);
  }

  /** Records that the batches in a byte range match their checksums. */
  public void compared(int from, int to) {
    Stretch known = compared;
    if (from <= known.to && to >= known.from) {
      known = new Stretch(Math.min(from, known.from), Math.max(to, known.to));
    } else if (to - from > known.to - known.from) {
      known = new Stretch(from, to);
    }
    compared = known;
    if (known.from == 0 && known.to >= end) {
      end = 0;
    }
  }
}
