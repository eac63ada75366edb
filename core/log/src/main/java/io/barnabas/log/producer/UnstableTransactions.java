package io.barnabas.log.producer;

import java.util.Arrays;

/**
 * The transactions of a log that are open, or whose markers may not be replicated yet. They
 * determine the last stable offset. Immutable.
 */
public final class UnstableTransactions {
  public static final UnstableTransactions NONE =
      new UnstableTransactions(Long.MAX_VALUE, new long[0], new long[0], 0, 0);

  private final long firstOpen;
  private final long[] markers;
  private final long[] starts;
  private final int from;
  private final int to;

  /**
   * Creates a view of a range of two arrays, whose elements in that range must never change.
   *
   * @param firstOpen the first offset of the oldest open transaction, or {@code Long.MAX_VALUE}
   * @param markers the ascending offsets of the markers that each ended the oldest open transaction
   * @param starts the first offsets of those transactions
   */
  UnstableTransactions(long firstOpen, long[] markers, long[] starts, int from, int to) {
    this.firstOpen = firstOpen;
    this.markers = markers;
    this.starts = starts;
    this.from = from;
    this.to = to;
  }

  public boolean isEmpty() {
    return firstOpen == Long.MAX_VALUE && from == to;
  }

  /**
   * Returns the first offset of the oldest transaction that is open or whose marker is not below
   * the high watermark {@code replicatedEnd}. Returns {@code Long.MAX_VALUE} if there is none.
   */
  public long firstOffset(long replicatedEnd) {
    int found = Arrays.binarySearch(markers, from, to, replicatedEnd);
    int next = found >= 0 ? found : -found - 1;
    return next < to ? starts[next] : firstOpen;
  }
}
