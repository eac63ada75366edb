package io.barnabas.log.producer;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a log's open transactions, and the markers that advance its last stable offset once they
 * are replicated. The cost of a change does not grow with their number. Guarded by the log's lock.
 *
 * <p>Only a marker that ends the oldest open transaction is kept. At any other marker, an older
 * transaction stays open and holds readers back for longer.
 */
final class OpenTransactions {
  private static final long[] NO_OFFSETS = {};
  private static final int MIN_CAPACITY = 4;

  // The two ends of a linked list of the producers with open transactions, ordered by the
  // transactions' first offsets.
  private @Nullable Producer oldest;
  private @Nullable Producer newest;

  // The offsets of the kept markers, and the first offsets of their transactions, both ascending.
  // Readers share the arrays, so each element is written only once.
  private long[] markers = NO_OFFSETS;
  private long[] starts = NO_OFFSETS;
  private int from;
  private int to;

  /** The immutable view that was last given to readers, or null if it is outdated. */
  private @Nullable UnstableTransactions published = UnstableTransactions.NONE;

  /** Opens a producer's transaction, which must begin after all other open transactions. */
  void begin(Producer producer, long firstOffset) {
    producer.beginTransaction(firstOffset, newest);
    if (newest == null) {
      oldest = producer;
      published = null;
    }
    newest = producer;
  }

  void end(Producer producer, long markerOffset) {
    Producer older = producer.older();
    Producer newer = producer.newer();
    if (older == null) {
      oldest = newer;
      retainMarker(markerOffset, producer.transactionStart());
    }
    if (newer == null) {
      newest = older;
    }
    producer.endTransaction();
  }

  private void retainMarker(long markerOffset, long firstOffset) {
    if (to == markers.length) {
      int capacity = Math.max(MIN_CAPACITY, 2 * (to - from));
      markers = Arrays.copyOfRange(markers, from, from + capacity);
      starts = Arrays.copyOfRange(starts, from, from + capacity);
      to -= from;
      from = 0;
    }
    markers[to] = markerOffset;
    starts[to] = firstOffset;
    to++;
    published = null;
  }

  /**
   * Returns the first offset of the oldest open transaction, or {@code Long.MAX_VALUE} if there is
   * none.
   */
  long firstOffset() {
    return oldest == null ? Long.MAX_VALUE : oldest.transactionStart();
  }

  boolean hasUnstable() {
    return oldest != null || from < to;
  }

  /**
   * Drops the markers below the high watermark {@code replicatedEnd}, and returns an immutable view
   * of the remaining transactions for readers.
   */
  UnstableTransactions unstableTransactions(long replicatedEnd) {
    while (from < to && markers[from] < replicatedEnd) {
      from++;
      published = null;
    }
    if (from == to) {
      markers = NO_OFFSETS;
      starts = NO_OFFSETS;
      from = 0;
      to = 0;
    }
    if (published == null) {
      published = new UnstableTransactions(firstOffset(), markers, starts, from, to);
    }
    return published;
  }
}
