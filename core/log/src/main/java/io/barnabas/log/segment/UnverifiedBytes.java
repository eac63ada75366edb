package io.barnabas.log.segment;

/**
 * The bytes of a segment that were not compared with their checksums since the file was opened.
 * Bytes that this node wrote since then count as compared. Thread-safe: a lost update costs another
 * comparison.
 */
public final class UnverifiedBytes {
  private record Stretch(int from, int to) {}

  /** The end of the old bytes that are not verified yet; 0 once all of them were compared. */
  private volatile int end;

  /** The compared bytes. One stretch is enough: a thread that reads much goes on where it ended. */
  private volatile Stretch compared = new Stretch(0, 0);

  /** The file was opened with bytes up to a position. */
  public void begin(int position) {
    end = position;
  }

  /** Whether all bytes were compared. */
  public boolean isEmpty() {
    return end == 0;
  }

  /** Whether a stretch has bytes that were not compared. */
  public boolean isIn(int from, int to) {
    Stretch known = compared;
    int last = Math.min(to, end);
    return from < last && (from < known.from || last > known.to);
  }

  /** Notes that a stretch matches its checksums. */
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
