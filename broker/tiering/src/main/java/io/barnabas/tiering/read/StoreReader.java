package io.barnabas.tiering.read;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.replica.remote.RemoteReader;
import io.barnabas.replica.remote.TieredEnd;
import io.barnabas.reports.tiering.TieredPartition.Failure;
import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.format.Chunk;
import io.barnabas.tiering.format.CorruptObjectException;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentIndex;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.read.PagePool.Pages;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.world.Clock;
import io.barnabas.world.FileRegion;
import io.barnabas.world.MemoryFile;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a node's reads of tiered records from its caches. Starts threads only on demand. */
public final class StoreReader implements RemoteReader, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreReader.class);

  /**
   * The number of threads for searches by timestamp, and separately for reading manifests. Each
   * holds a batch or a manifest in the heap.
   */
  private static final int THREADS = 4;

  /** The downloads since the node started, and the memory of the cached records. */
  public record Stats(long requests, long bytes, long errors, long cacheBytes) {}

  @FunctionalInterface
  private interface Task<T> {
    /** Runs the task. The signal is closed once the result is no longer needed. */
    T run(Signal signal) throws IOException;
  }

  private final World world;
  private final SegmentObjects objects;
  private final SegmentLookup lookup;
  private final Supplier<NodeSettings> settings;
  private final SegmentCache cache;
  private final BoundedExecutor searches;
  private final BoundedExecutor manifests;
  private final RareLog warnings;
  private final ReadFailures failures;

  public StoreReader(
      World world, SegmentObjects objects, SegmentLookup lookup, Supplier<NodeSettings> settings) {
    this.world = world;
    this.objects = objects;
    this.lookup = lookup;
    this.settings = settings;
    cache = new SegmentCache(world, objects, lookup, settings);
    searches = SegmentCache.newExecutor(world, "barnabas-remote-search", () -> THREADS);
    manifests = SegmentCache.newExecutor(world, "barnabas-remote-manifest", () -> THREADS);
    failures = new ReadFailures(world.clock());
    warnings = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(1), 10);
  }

  @Override
  public Optional<LogSlice> read(
      TopicIdPartition id, long offset, int maxBytes, boolean atLeastOneBatch, Runnable arrived) {
    try {
      return readFromCache(id, offset, new Wanted(offset, maxBytes, atLeastOneBatch), arrived);
    } catch (CorruptObjectException | NoSuchFileException e) {
      cache.forget(id);
      log(id, e);
      failures.failed(id, offset, e);
      throw unreadable(id, e);
    } catch (IOException e) {
      log(id, e);
      failures.failed(id, offset, e);
      return Optional.empty();
    }
  }

  private record Wanted(long offset, int maxBytes, boolean atLeastOneBatch) {}

  /**
   * Reads batches from the cache, or starts the missing download and returns empty. After a gap
   * between segments, the wanted offset is above the one that the consumer asked for.
   */
  private Optional<LogSlice> readFromCache(
      TopicIdPartition id, long askedOffset, Wanted wanted, Runnable arrived) throws IOException {
    RemoteSegment segment = cache.segment(id, wanted.offset, arrived).orElse(null);
    if (segment != null && segment.baseOffset() > wanted.offset) {
      // The leader has yet to learn of a new log start. No consumer may skip records without
      // noticing.
      throw new IOException("the remote segments now begin above offset " + wanted.offset);
    }
    SegmentIndex index = segment == null ? null : cache.index(segment, arrived).orElse(null);
    if (segment == null || index == null) {
      return Optional.empty();
    }
    List<Chunk> chunks = index.chunksFrom(wanted.offset);
    if (chunks.isEmpty()) {
      Wanted afterGap = new Wanted(segment.endOffset(), wanted.maxBytes, wanted.atLeastOneBatch);
      return readFromCache(id, askedOffset, afterGap, arrived);
    }
    Chunk chunk = chunks.getFirst();
    var lease = cache.chunk(segment.id(), chunk, arrived);
    if (lease.isEmpty()) {
      return Optional.empty();
    }
    LogSlice slice = slice(lease.orElseThrow(), index, wanted);
    failures.succeeded(id, askedOffset, chunk.lastOffset());
    // A read of only a few records is not worth further downloads.
    if (slice.sizeBytes() > chunk.sizeBytes() / 32) {
      cache.readAhead(id, chunk.lastOffset() + 1);
    }
    return Optional.of(slice);
  }

  /**
   * Returns the wanted batches of a cached chunk. The returned slice owns the lease, and releases
   * it when it is closed.
   */
  private static LogSlice slice(DownloadCache<Pages>.Lease lease, SegmentIndex index, Wanted wanted)
      throws IOException {
    MemoryFile file = lease.value().file();
    BatchCursor batch = new BatchCursor(file, 0, (int) file.size());
    int start = 0;
    int size = 0;
    long lastOffset = -1;
    while (batch.advance()) {
      if (batch.lastOffset() < wanted.offset) {
        start += batch.size();
      } else if (size + batch.size() <= wanted.maxBytes || (size == 0 && wanted.atLeastOneBatch)) {
        size += batch.size();
        lastOffset = batch.lastOffset();
      } else {
        break;
      }
    }
    if (start + size == file.size()) {
      lease.finish();
    }
    if (size == 0) {
      lease.close();
      return LogSlice.EMPTY.asCut();
    }
    return LogSlice.ofRemote(
        List.of(new FileRegion(file, start, size)),
        index.abortedBetween(wanted.offset, lastOffset),
        lease::close);
  }

  @Override
  public CompletableFuture<Optional<OffsetAndTimestamp>> offsetForTimestamp(
      TopicIdPartition id, long fromOffset, long timestampMs) {
    return submit(
        searches,
        id,
        signal ->
            new RemoteTimeSearch(cache, lookup, id, fromOffset, signal)
                .firstAtOrAfter(timestampMs));
  }

  @Override
  public CompletableFuture<Optional<OffsetAndTimestamp>> maxTimestamp(
      TopicIdPartition id, long fromOffset) {
    return submit(
        searches,
        id,
        signal ->
            new RemoteTimeSearch(cache, lookup, id, fromOffset, signal).firstWithMaxTimestamp());
  }

  @Override
  public CompletableFuture<Optional<TieredEnd>> fetchTieredEnd(TopicIdPartition id) {
    return submit(manifests, id, _ -> readEnd(id));
  }

  private Optional<TieredEnd> readEnd(TopicIdPartition id) throws IOException {
    RemoteSegment last = lookup.lastSegment(id).orElse(null);
    return last == null
        ? Optional.empty()
        : Optional.of(new TieredEnd(last.endOffset(), objects.manifest(last.id()).producers()));
  }

  private <T> CompletableFuture<T> submit(
      BoundedExecutor queue, TopicIdPartition id, Task<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Signal signal = new Signal(world);
    Runnable giveUp =
        () -> {
          result.completeExceptionally(new TimeoutException("Tiered storage is slow or busy."));
          signal.close();
        };
    long timeoutMs = settings.get().get(StoreSettings.SEARCH_TIMEOUT_MS);
    Clock.Timer timer = world.clock().schedule(TimeUnit.MILLISECONDS.toNanos(timeoutMs), giveUp);
    Runnable run =
        () -> {
          try {
            if (!result.isDone()) {
              result.complete(task.run(signal));
            }
          } catch (IOException | RuntimeException e) {
            log(id, e);
            result.completeExceptionally(unreadable(id, e));
          }
          timer.cancel();
        };
    if (!queue.execute(run)) {
      timer.cancel();
      giveUp.run();
    }
    return result;
  }

  private void log(TopicIdPartition id, Exception failure) {
    if (warnings.isDue(id.toString())) {
      LOG.warn("Cannot read {} from tiered storage: {}", id.topicPartition(), failure.getMessage());
    }
  }

  private static KafkaStorageException unreadable(TopicIdPartition id, Exception cause) {
    return new KafkaStorageException(
        "Cannot read %s from tiered storage.".formatted(id.topicPartition()), cause);
  }

  /** Drops the cached entries of a partition, whose segments may have been replaced. */
  public void forget(TopicIdPartition id) {
    cache.forget(id);
  }

  /**
   * Clears a partition's recorded read failures when this node becomes its leader, because another
   * leader may have served those reads meanwhile.
   */
  public void forgetFailures(TopicIdPartition id) {
    failures.forget(id);
  }

  /**
   * Returns the failure to report if reads of a partition's remote records, at or above its log
   * start, have been failing for a few seconds.
   */
  public Optional<Failure> failure(TopicIdPartition id, long logStartOffset) {
    return failures.lastingFailure(id, logStartOffset);
  }

  public Stats stats() {
    return cache.stats();
  }

  /** Closes the caches without waiting for running downloads, which touch only memory. */
  @Override
  public void close() {
    cache.close();
  }
}
