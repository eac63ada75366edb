package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.directory.ColdReads;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.FoundBatches;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentTail;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads batches by offset from an immutable snapshot of a log's state. */
public final class LogReads {
  private static final Logger LOG = LoggerFactory.getLogger(LogReads.class);

  /**
   * The number of aborted transactions that a read may always return, however small its byte limit
   * is.
   */
  private static final int MIN_ABORTED = 64;

  /**
   * The maximum distance between a batch and the thinned index entry before it, with default
   * settings.
   */
  private static final int INDEX_BYTES = 256 * 1024;

  /**
   * The maximum number of bytes for which a read checks the page cache. If the beginning of a long
   * read is cached, the rest usually is too. It covers the largest read of a follower with default
   * settings.
   */
  private static final int MAX_CACHE_CHECK_BYTES = 8 << 20;

  /** A read with a lower byte limit is a lookup, after which nothing is prefetched. */
  private static final int MIN_READ_AHEAD_BYTES = 64 * 1024;

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogTransactions transactions;
  private final LogVerification verification;

  LogReads(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogTransactions transactions,
      LogVerification verification) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.transactions = transactions;
    this.verification = verification;
  }

  /** A search that runs against one snapshot of the log's state. */
  interface StateSearch<T> {
    T searchIn(LogState now) throws IOException;
  }

  /**
   * Returns whole batches, beginning with the batch that contains {@code fromOffset} and ending
   * below {@code upToOffsetExclusive}. See {@code PartitionLog.read}.
   */
  public LogSlice read(
      long fromOffset, long upToOffsetExclusive, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    return read(
        now -> read(now, fromOffset, upToOffsetExclusive, maxBytes, atLeastOneBatch),
        fromOffset,
        wantedBytes(maxBytes, atLeastOneBatch));
  }

  /**
   * Reads batches for a {@code read_committed} consumer, together with the aborted transactions
   * that overlap them.
   */
  public LogSlice readCommitted(
      long fromOffset, long upToOffsetExclusive, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    int enough = Math.max(MIN_ABORTED, maxBytes / LogSlice.BYTES_PER_ABORTED);
    return readWithTransactionIndexes(
        now ->
            readCommitted(now, fromOffset, upToOffsetExclusive, maxBytes, atLeastOneBatch, enough),
        fromOffset,
        wantedBytes(maxBytes, atLeastOneBatch));
  }

  /** Returns a byte limit that is 0 only for a read that can return no batch. */
  private static int wantedBytes(int maxBytes, boolean atLeastOneBatch) {
    return Math.max(maxBytes, atLeastOneBatch ? 1 : 0);
  }

  /**
   * Rebuilds lost transaction indexes and retries a read, repeatedly because each attempt may find
   * another lost index. The caller holds the maintenance lock.
   */
  private LogSlice readRebuildingLostIndexes(StateSearch<LogSlice> look) throws IOException {
    for (int left = segments.state().segments().size(); ; left--) {
      transactions.rebuildLostIndexes();
      try {
        return searchConsistently(look, LogSlice::close);
      } catch (MalformedFileException e) {
        if (left == 0
            || segments.state().segments().stream().noneMatch(s -> s.transactions().isLost())) {
          throw e;
        }
      }
    }
  }

  private LogSlice readCommitted(
      LogState now, long from, long upTo, int maxBytes, boolean atLeastOneBatch, int enough)
      throws IOException {
    LogSlice batches = read(now, from, upTo, maxBytes, atLeastOneBatch);
    if (batches.regions().isEmpty()) {
      return batches.withAbortedTransactions(List.of());
    }
    boolean isTaken = false;
    try {
      long end = upperBoundOffsetOf(now, batches);

      AbortedSearch aborted = new AbortedSearch(now, from, end, enough);
      if (aborted.upToOffset() < Math.min(end, upTo)) {
        return read(now, from, aborted.upToOffset(), maxBytes, atLeastOneBatch)
            .asCut()
            .withAbortedTransactions(aborted.found());
      }
      isTaken = true;
      return batches.withAbortedTransactions(aborted.found());
    } finally {
      if (!isTaken) {
        batches.close();
      }
    }
  }

  /**
   * Reads batches together with the aborted transactions that overlap them. The result is limited
   * by the number of those transactions, and not by bytes.
   */
  public LogSlice readWithAborted(long from, long upTo, int enough) throws IOException {
    return readWithTransactionIndexes(
        now -> readCommitted(now, from, upTo, Integer.MAX_VALUE, true, enough), from, 1);
  }

  private LogSlice readWithTransactionIndexes(
      StateSearch<LogSlice> look, long fromOffset, int maxBytes) throws IOException {
    try {
      return read(look, fromOffset, maxBytes);
    } catch (MalformedFileException e) {
      // A transaction index is lost, or its file was being replaced under the maintenance lock.
      log.maintenance.lock();
      try {
        lifecycle.checkUsable();
        return readRebuildingLostIndexes(look);
      } finally {
        log.maintenance.unlock();
      }
    }
  }

  private LogSlice read(StateSearch<LogSlice> look, long fromOffset, int maxBytes)
      throws IOException {
    lifecycle.checkNotCorrupt();
    ColdReads.Search search = () -> searchConsistently(look, LogSlice::close);
    boolean inMemory = isInMemory(segments.state(), fromOffset, maxBytes);
    return log.directory.coldReads().read(search, inMemory);
  }

  /** Starts to load the batches that follow a slice. See {@code PartitionLog.prefetchAfter}. */
  public void prefetchAfter(LogSlice found, int maxBytes) {
    if (found.isCut() && found.hasLocalBatches() && maxBytes >= MIN_READ_AHEAD_BYTES) {
      FileRegion last = found.regions().getLast();
      int end = (int) last.position() + last.length();
      Segment segment = found.lastSegment();
      prefetchIfCold(segment, segment.indexedPositionBefore(end), end, maxBytes);
    }
  }

  /** Starts to load the batches for a later read. See {@code PartitionLog.prefetch}. */
  public int prefetch(long fromOffset, int maxBytes) {
    LogState now = segments.state();
    if (fromOffset < now.startOffset() || fromOffset >= now.endOffset()) {
      return 0;
    }
    Segment segment = now.segments().get(now.indexOf(fromOffset));
    int from = segment.positionAtOrBefore(fromOffset);
    prefetchIfCold(segment, from, from, maxBytes);
    return Math.clamp(segment.size() - from, 0, maxBytes);
  }

  /**
   * Prefetches from a position on, unless the page cache has the bytes.
   *
   * @param checkFrom where the later read will begin its own check of the page cache. The file
   *     reuses the answer of this check only for a range that lies within it
   */
  private void prefetchIfCold(Segment segment, int checkFrom, int position, int maxBytes) {
    int length = Math.min(bytesToCheck(maxBytes), segment.size() - position);
    try {
      if (length > 0 && !segment.file.isInMemory(checkFrom, position - checkFrom + length)) {
        log.directory.coldReads().prefetch(segment, position, length);
      }
    } catch (IOException e) {
      LOG.debug("Nothing is prefetched from {}. The read itself will report why", log.id, e);
    }
  }

  /** Returns how many bytes from an indexed position must be cached for a read to be quick. */
  private static int bytesToCheck(int maxBytes) {
    return Math.min(maxBytes, MAX_CACHE_CHECK_BYTES) + INDEX_BYTES;
  }

  /**
   * Runs a search against the log's current state, and repeats it if segments were added or removed
   * meanwhile. A removed segment cannot be searched, so the result could be incomplete.
   */
  <T> T searchConsistently(StateSearch<T> look, Consumer<T> discard) throws IOException {
    lifecycle.checkNotCorrupt();
    try {
      return searchUntilSegmentsUnchanged(look, discard);
    } catch (CorruptLogException e) {
      lifecycle.checkNotCorrupt();
      throw e;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged lists are shared.
  private <T> T searchUntilSegmentsUnchanged(StateSearch<T> look, Consumer<T> discard)
      throws IOException {
    LogState before = segments.state();
    T found = look.searchIn(before);
    for (LogState now = segments.state();
        now.segments() != before.segments();
        now = segments.state()) {
      discard.accept(found);
      before = now;
      found = look.searchIn(before);
    }
    return found;
  }

  private LogSlice read(
      LogState now,
      long fromOffset,
      long upToOffsetExclusive,
      int maxBytes,
      boolean atLeastOneBatch)
      throws IOException {
    if (fromOffset < now.startOffset() || fromOffset > now.endOffset()) {
      throw new OffsetOutOfRangeException(
          "Offset %s is not in %s, which has %s to %s"
              .formatted(fromOffset, log.id, now.startOffset(), now.endOffset()));
    }
    long upTo = Math.min(upToOffsetExclusive, now.endOffset());
    LogSlice found = LogSlice.EMPTY;
    if (fromOffset < upTo) {
      found =
          maxBytes > 0 || atLeastOneBatch
              ? collectRegions(now, fromOffset, upTo, maxBytes, atLeastOneBatch)
              : LogSlice.NO_ROOM;
    }
    if (!found.isCut()) {
      now.active().markTailed(log.directory.tailCache());
    }
    return found;
  }

  /**
   * Returns whether the bytes for a read are in the page cache, as far as the operating system can
   * tell.
   */
  private static boolean isInMemory(LogState now, long fromOffset, int maxBytes)
      throws IOException {
    if (maxBytes == 0 || fromOffset < now.startOffset() || fromOffset >= now.endOffset()) {
      return true;
    }
    int index = now.indexOf(fromOffset);
    Segment segment = now.segments().get(index);
    SegmentTail tail = segment.tail();
    if (tail != null && tail.contains(fromOffset, now.bytesOf(index))) {
      return true;
    }
    int from = segment.positionAtOrBefore(fromOffset);
    if (!segment.retain()) {
      return true;
    }
    try {
      return segment.file.isInMemory(from, bytesToCheck(maxBytes));
    } finally {
      segment.release();
    }
  }

  /**
   * Collects the file regions of the batches in an offset range. It continues with the next segment
   * only if the rest of the previous segment fitted into the byte limit.
   */
  private LogSlice collectRegions(
      LogState now, long from, long upTo, int maxBytes, boolean atLeastOne) throws IOException {
    List<FileRegion> regions = new ArrayList<>(1);
    List<Segment> held = new ArrayList<>(1);
    int room = maxBytes;
    boolean cut = false;
    boolean isFound = false;
    try {
      for (int i = now.indexOf(from); i < now.segments().size() && !cut; i++) {
        Segment segment = now.segments().get(i);
        if (segment.baseOffset >= upTo || !segment.retain()) {
          break;
        }
        held.add(segment);
        FoundBatches found =
            findInSegment(now, i, from, upTo, room, atLeastOne && regions.isEmpty());
        if (found.region().length() == 0) {
          held.removeLast().release();
        } else {
          regions.add(found.region());
          room -= found.region().length();
        }
        cut = found.cut();
      }
      LogSlice found = new LogSlice(regions, held, cut);
      isFound = true;
      return found;
    } finally {
      // This also runs after an OutOfMemoryError for memory outside the heap, which the process
      // survives.
      if (!isFound) {
        held.forEach(Segment::release);
      }
    }
  }

  /**
   * Returns an upper bound for the offsets in a slice. As in Kafka, it is the next offset that the
   * offset index has, or else the segment's end.
   */
  private static long upperBoundOffsetOf(LogState now, LogSlice batches) {
    Segment last = batches.lastSegment();
    FileRegion region = batches.regions().getLast();
    long known = last.offsetIndex().offsetNotBefore(region.position() + region.length());
    return known >= 0 ? last.baseOffset + known : now.endOffsetOf(now.indexOf(last.baseOffset));
  }

  private FoundBatches findInSegment(
      LogState now, int index, long from, long upTo, int maxBytes, boolean atLeastOne)
      throws IOException {
    Segment segment = now.segments().get(index);
    SegmentTail tail = segment.tail();
    Optional<FoundBatches> cached =
        tail == null
            ? Optional.empty()
            : tail.find(
                segment.file.unwatched(), from, upTo, now.bytesOf(index), maxBytes, atLeastOne);
    return cached.isPresent()
        ? cached.get()
        : findInFile(now, index, from, upTo, maxBytes, atLeastOne);
  }

  private FoundBatches findInFile(
      LogState now, int index, long from, long upTo, int maxBytes, boolean atLeastOne)
      throws IOException {
    Segment segment = now.segments().get(index);
    int end = now.bytesOf(index);
    BatchCursor first = segment.findBatch(from, end);
    // A compacted log has many gaps, so it is verified only if the read would skip the segment.
    long expectedBelow = log.config().isCompacted() ? upTo : Math.max(from, segment.baseOffset) + 1;
    if (first == null || first.baseOffset() >= expectedBelow) {
      int looked = first == null ? end : first.position() + first.size();
      verification.verifyForReader(segment, from, looked, end);
    }
    if (first == null || first.baseOffset() >= upTo) {
      return new FoundBatches(new FileRegion(segment.file.unwatched(), 0, 0), false);
    }
    int start = first.position();
    int all = end;
    int firstEnd = start + first.size();
    if (upTo < now.endOffsetOf(index)) {
      BatchCursor bound = segment.findBatch(upTo, end);
      end = bound == null ? end : bound.position();
      end = Math.max(end, start);
    }
    int stop = (int) Math.min(end, (long) start + maxBytes);
    stop = segment.batchEndNotAbove(stop, start, end);
    if (stop < firstEnd && atLeastOne && firstEnd <= end) {
      stop = firstEnd;
    }
    verification.verifyBeforeFirstRead(segment, from, Math.max(stop, firstEnd), all);
    return new FoundBatches(
        new FileRegion(segment.file.unwatched(), start, stop - start), stop < end);
  }
}
