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
 * Finds the offset at which a leader epoch ends in tiered storage, by a binary search of the
 * batches. That is needed because a log drops the epochs below its local start offset. It is
 * thread-safe, and never waits for a download.
 */
public final class TieredEpochs {
  private record EpochQuery(int epoch, long startOffset, long endOffset) {}

  /**
   * The state of a binary search. The batches below {@code found} have at most the queried leader
   * epoch, and those from {@code high} on have a later one.
   */
  private record Search(EpochQuery query, EpochEnd found, long high) {}

  private final LongFunction<LogSlice> batchAt;

  /**
   * The most recent unfinished search. It is resumed by the next call, so that it finishes even if
   * the cache cannot hold all its downloads at once.
   */
  private volatile @Nullable Search last;

  /**
   * Creates a search over a function that reads the first batch at or above an offset, or returns
   * {@link LogSlice#PENDING} while that is being downloaded.
   */
  public TieredEpochs(LongFunction<LogSlice> batchAt) {
    this.batchAt = batchAt;
  }

  /**
   * Finds the latest leader epoch that is at most the given one, and the offset at which it ends
   * within the given range.
   *
   * @return empty while a download is in progress, in which case the caller repeats the call later
   */
  public Optional<EpochEnd> findEpochEnd(int epoch, long startOffset, long endOffset)
      throws IOException {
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
