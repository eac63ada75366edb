package io.barnabas.log.compaction;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of a log's transaction indexes for its markers, which must be looked up in
 * ascending order. Not thread-safe.
 */
final class AbortLookup {
  /** The number of transaction index entries that are read at a time. */
  private static final int READ_ENTRIES = 256;

  private final LogParts log;

  /** The index entries that were read ahead. */
  private final Deque<AbortedTransaction> ahead = new ArrayDeque<>();

  AbortLookup(LogParts log) {
    this.log = log;
  }

  /**
   * Returns the transaction index entry of the marker at an offset, or null if the segment's index
   * has no entry for that marker.
   */
  @Nullable AbortedTransaction entryOf(Segment segment, long marker)
      throws IOException, CleaningAbortedException {
    while (!ahead.isEmpty() && ahead.element().lastOffset() < marker) {
      ahead.remove();
    }
    try {
      if (ahead.isEmpty()) {
        segment
            .transactions()
            .read(marker, Long.MAX_VALUE, next -> ahead.add(next) && ahead.size() < READ_ENTRIES);
      }
    } catch (MalformedFileException | TooManyFilesException e) {
      log.transactions().rebuildLostIndexes();
      throw new CleaningAbortedException(String.valueOf(e.getMessage()));
    }
    return ahead.isEmpty() || ahead.element().lastOffset() > marker ? null : ahead.remove();
  }
}
