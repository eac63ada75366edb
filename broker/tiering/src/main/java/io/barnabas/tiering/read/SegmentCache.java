package io.barnabas.tiering.read;

import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.format.Chunk;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentIndex;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.read.DownloadCache.CacheKey;
import io.barnabas.tiering.read.DownloadCache.Download;
import io.barnabas.tiering.read.DownloadCache.Loader;
import io.barnabas.tiering.read.PagePool.Pages;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.world.Clock;
import io.barnabas.world.Signal;
import io.barnabas.world.TokenBucket;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Caches the three things needed to read a remote record: its segment's list entry, that segment's
 * index, and a chunk of its batches. A miss starts a background load and returns empty, as in
 * {@link DownloadCache#lease}. Nothing is cached on disk. Thread-safe.
 */
final class SegmentCache {
  /** The heap for an entry of a cache, with its key and a {@link RemoteSegment}. */
  private static final int ENTRY_BYTES = 1_024;

  private static final long MAX_LOOKUP_BYTES = 4_096L * ENTRY_BYTES;
  private static final long MAX_INDEX_BYTES = 16 << 20;
  private static final int READ_AHEAD_CHUNKS = 8;
  private static final TokenBucket.Terms RATE =
      new TokenBucket.Terms(TimeUnit.SECONDS.toNanos(1), TimeUnit.MINUTES.toNanos(1));

  private final Clock clock;
  private final SegmentObjects objects;
  private final SegmentLookup lookup;
  private final OpenAtRestore cut;
  private final Supplier<NodeSettings> settings;
  private final PagePool pool = new PagePool();
  private final DownloadCache<RemoteSegment> segments;
  private final DownloadCache<SegmentIndex> indexes;
  private final DownloadCache<Pages> chunks;
  private final TokenBucket rate;
  private final Signal closed;
  private final LongAdder requests = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder errors = new LongAdder();

  SegmentCache(
      World world, SegmentObjects objects, SegmentLookup lookup, Supplier<NodeSettings> settings) {
    this.objects = objects;
    this.lookup = lookup;
    this.settings = settings;
    cut = new OpenAtRestore(objects, lookup);
    clock = world.clock();
    rate = new TokenBucket(RATE, clock.nanoTime());
    closed = new Signal(world);
    long heap = TieringDeclarations.REMOTE_READS.bytes();
    segments = cache(world, "lookup", Math.min(heap / 10, MAX_LOOKUP_BYTES), _ -> {});
    indexes = cache(world, "index", Math.min(heap * 2 / 5, MAX_INDEX_BYTES), _ -> {});
    chunks = cache(world, "read", settings.get().get(StoreSettings.CACHE_BYTES), pool::release);
  }

  private <V> DownloadCache<V> cache(World world, String name, long limit, Consumer<V> discard) {
    IntSupplier threads = () -> settings.get().get(StoreSettings.READER_THREADS);
    BoundedExecutor tasks = newExecutor(world, "barnabas-remote-" + name, threads);
    return new DownloadCache<>(world, tasks, limit, discard);
  }

  /**
   * Creates an executor for reads from the bucket. Its queue may use a tenth of the heap share for
   * remote reads, at about a kilobyte for each task. Its threads stay for 200 ms, within which a
   * steady consumer requests its next download.
   */
  static BoundedExecutor newExecutor(World world, String threadName, IntSupplier maxThreads) {
    int maxWaiting = Math.toIntExact(TieringDeclarations.REMOTE_READS.bytes() / 10 / 1_024);
    Limits limits = new Limits(maxThreads, maxWaiting, TimeUnit.MILLISECONDS.toNanos(200));
    return new BoundedExecutor(world, threadName, limits);
  }

  /**
   * Returns the first remote segment that ends above an offset if that is cached, or else starts
   * looking it up and returns empty.
   */
  Optional<RemoteSegment> segment(TopicIdPartition id, long offset, Runnable arrived)
      throws IOException {
    return segments.get(segmentAt(id, offset), arrived);
  }

  Optional<SegmentIndex> index(RemoteSegment segment, Runnable arrived) throws IOException {
    return indexes.get(indexOf(segment), arrived);
  }

  Optional<DownloadCache<Pages>.Lease> chunk(SegmentId id, Chunk chunk, Runnable arrived)
      throws IOException {
    return chunks.lease(bytesOf(id, chunk), arrived);
  }

  /**
   * Prefetches the next few chunks from an offset on, across segments. Where a segment's entry or
   * index is not cached yet, it prefetches that instead.
   */
  void readAhead(TopicIdPartition id, long fromOffset) {
    long offset = fromOffset;
    long left = READ_AHEAD_CHUNKS;
    while (left > 0) {
      RemoteSegment segment = segments.prefetch(segmentAt(id, offset)).orElse(null);
      if (segment == null) {
        return;
      }
      SegmentIndex index = indexes.prefetch(indexOf(segment)).orElse(null);
      if (index == null) {
        left -= Math.ceilDiv(segment.sizeBytes(), Chunk.MAX_BYTES);
      } else {
        List<Chunk> next = index.chunksFrom(offset);
        next.stream().limit(left).forEach(chunk -> chunks.prefetch(bytesOf(segment.id(), chunk)));
        left -= next.size();
      }
      offset = segment.endOffset();
    }
  }

  void forget(TopicIdPartition id) {
    segments.invalidate(id.toString());
  }

  StoreReader.Stats stats() {
    return new StoreReader.Stats(requests.sum(), bytes.sum(), errors.sum(), chunks.usedBytes());
  }

  void close() {
    segments.close();
    indexes.close();
    chunks.close();
    closed.close();
  }

  /**
   * Returns the download that looks up the segment with an offset. It reuses the cache key of a
   * lower offset in the same segment, since a result holds up to the segment's end.
   */
  private Download<RemoteSegment> segmentAt(TopicIdPartition id, long offset) {
    CacheKey exact = new CacheKey(id.toString(), offset);
    CacheKey key = segments.floor(exact, known -> known.endOffset() > offset).orElse(exact);
    return new Download<>(
        key,
        ENTRY_BYTES,
        () ->
            lookup
                .firstSegment(id, key.position(), -1)
                .orElseThrow(() -> new IOException("no remote segment has offset " + offset)));
  }

  private Download<SegmentIndex> indexOf(RemoteSegment segment) {
    return new Download<>(
        new CacheKey(segment.id().indexKey(), 0),
        ENTRY_BYTES + 3L * segment.indexBytes(),
        () ->
            loadAndCount(
                segment.indexBytes(), () -> cut.withAbortsAdded(objects.index(segment), segment)));
  }

  private Download<Pages> bytesOf(SegmentId id, Chunk chunk) {
    return new Download<>(
        new CacheKey(id.logKey(), chunk.position()),
        PagePool.roundUp(chunk.sizeBytes()),
        () -> loadAndCount(chunk.sizeBytes(), () -> download(id, chunk)));
  }

  private Pages download(SegmentId id, Chunk chunk) throws IOException {
    long perSecond = settings.get().get(StoreSettings.FETCH_BYTES_PER_SECOND);
    if (!closed.sleepUnlessClosed(
        rate.take(clock.nanoTime(), chunk.sizeBytes(), (double) perSecond))) {
      throw new IOException("the node is stopping");
    }
    Pages pages = pool.take(chunk.sizeBytes(), chunks::isLoadWaitingForSpace);
    try {
      objects.read(id, chunk, pages.buffers());
      return pages;
    } catch (IOException e) {
      pool.release(pages);
      throw e;
    }
  }

  private <V> V loadAndCount(int sizeBytes, Loader<V> request) throws IOException {
    requests.increment();
    try {
      V value = request.load();
      bytes.add(sizeBytes);
      return value;
    } catch (IOException e) {
      errors.increment();
      throw e;
    }
  }
}
