package io.barnabas.replica.remote;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a leader epoch ends in tiered storage, by a binary search of the batches. A log
 * forgets its epochs below the local start. Thread-safe, and never waits for a download.
 */
public final class TieredEpochs {
  private record EpochQuery(int epoch, long startOffset, long endOffset) {}

  /** The batches below {@code found} are not of a later epoch, and those from {@code high} are. */
  private record Search(EpochQuery query, EpochEnd found, long high) {}

  private final LongFunction<LogSlice> batchAt;

  /** Kept, so that a search ends even if the cache cannot hold all its downloads. */
  private volatile @Nullable Search last;

  /** The function reads the first batch from an offset on, or returns {@link LogSlice#PENDING}. */
  public TieredEpochs(LongFunction<LogSlice> batchAt) {
    this.batchAt = batchAt;
  }

  /**
   * The latest epoch up to the given one, and its end within these offsets.
   *
   * @return empty while a download is under way
   */
  public Optional<EpochEnd> endOf(int epoch, long startOffset, long endOffset) throws IOException {
    EpochQuery query = new EpochQuery(epoch, startOffset, endOffset);
    Search search = last;
    if (search == null || !search.query().equals(query)) {
      search = new Search(query, new EpochEnd(epoch, startOffset), endOffset);
    }
    while (search.found().endOffset() < search.high()) {
      long middle = (search.found().endOffset() + search.high()) >>> 1;
      try (LogSlice batch = batchAt.apply(middle)) {
        if (batch == LogSlice.PENDING) {
          last = search;
          return Optional.empty();
        }
        search = narrowed(search, middle, batch);
      }
    }
    return Optional.of(search.found());
  }

  private static Search narrowed(Search search, long middle, LogSlice batch) throws IOException {
    if (batch.regions().isEmpty()) {
      return new Search(search.query(), search.found(), middle);
    }
    FileRegion first = batch.regions().getFirst();
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    first.file().read(header, first.position());
    int epoch = header.getInt(BatchFormat.LEADER_EPOCH);
    if (epoch > search.query().epoch()) {
      long high = Math.min(middle, BatchFormat.baseOffset(header, 0));
      return new Search(search.query(), search.found(), high);
    }
    long end = Math.min(search.high(), BatchFormat.lastOffset(header, 0) + 1);
    return new Search(search.query(), new EpochEnd(Math.max(0, epoch), end), search.high());
  }
}
