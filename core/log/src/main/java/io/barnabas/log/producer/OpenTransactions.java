package io.barnabas.log.producer;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The open transactions of a log, and the markers that move its last stable offset once they are
 * replicated. The cost of a change does not grow with their number. Under the log's lock.
 *
 * <p>Only a marker that ends the oldest open transaction is kept. At any other marker an older
 * transaction stays open, and holds readers back for longer.
 */
final class OpenTransactions {
  private static final long[] NO_OFFSETS = {};
  private static final int MIN_CAPACITY = 4;

  // The ends of a list that runs through the producers, in the order of their transactions' starts.
  private @Nullable Producer oldest;
  private @Nullable Producer newest;

  // The kept markers, and the first offsets of their transactions. Both rise. Readers share the
  // arrays, so each place in them is written only once.
  private long[] markers = NO_OFFSETS;
  private long[] starts = NO_OFFSETS;
  private int from;
  private int to;

  /** The view that readers have; null if it is out of date. */
  private @Nullable UnstableTransactions published = UnstableTransactions.NONE;

  /** Opens a producer's transaction. It must begin after all that are open. */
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
      keep(markerOffset, producer.transactionStart());
    }
    if (newer == null) {
      newest = older;
    }
    producer.endTransaction();
  }

  private void keep(long markerOffset, long firstOffset) {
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

  /** The first offset of the oldest open transaction; Long.MAX_VALUE if there is none. */
  long firstOffset() {
    return oldest == null ? Long.MAX_VALUE : oldest.transactionStart();
  }

  boolean hasUnstable() {
    return oldest != null || from < to;
  }

  /** The view for readers. Forgets the markers below the replicated end. */
  UnstableTransactions unstable(long replicatedEnd) {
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
