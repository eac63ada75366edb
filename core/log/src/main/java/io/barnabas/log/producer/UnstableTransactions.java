package io.barnabas.log.producer;

import java.util.Arrays;

/**
 * The transactions of a log that are open, or whose markers may not be replicated yet. Immutable.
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
   * Shares a range of two arrays, which must not change any more.
   *
   * @param firstOpen the first offset of the oldest open transaction, or Long.MAX_VALUE
   * @param markers the rising offsets of the markers that ended the oldest open transaction
   * @param starts the first offsets of these transactions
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
   * The first offset of the first transaction whose marker is not below an offset; Long.MAX_VALUE
   * if there is none.
   */
  public long firstOffset(long replicatedEnd) {
    int found = Arrays.binarySearch(markers, from, to, replicatedEnd);
    int next = found >= 0 ? found : -found - 1;
    return next < to ? starts[next] : firstOpen;
  }
}
