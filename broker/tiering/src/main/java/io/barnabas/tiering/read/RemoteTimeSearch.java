package io.barnabas.tiering.read;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.tiering.format.Chunk;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.read.DownloadCache.Loader;
import io.barnabas.world.Signal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** One search by timestamp. It usually needs one index and one chunk. Blocks its thread. */
final class RemoteTimeSearch {
  /** The interval at which a search retries while the cache has too many queued loads. */
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SegmentCache cache;
  private final SegmentLookup lookup;
  private final TopicIdPartition id;
  private final long fromOffset;
  private final Signal signal;
  private final Runnable arrived;

  /**
   * Creates a search among a partition's remote records from an offset on. Closing the signal
   * aborts it.
   */
  RemoteTimeSearch(
      SegmentCache cache,
      SegmentLookup lookup,
      TopicIdPartition id,
      long fromOffset,
      Signal signal) {
    this.cache = cache;
    this.lookup = lookup;
    this.id = id;
    this.fromOffset = fromOffset;
    this.signal = signal;
    arrived = signal::wake;
  }

  /** The first record whose timestamp is not below the given one. */
  Optional<OffsetAndTimestamp> firstAtOrAfter(long timestampMs) throws IOException {
    Optional<RemoteSegment> next = lookup.firstSegment(id, fromOffset, timestampMs);
    while (next.isPresent()) {
      RemoteSegment segment = next.orElseThrow();
      for (Chunk chunk : chunksOf(segment)) {
        Optional<OffsetAndTimestamp> found = scan(segment, chunk, timestampMs, timestampMs);
        if (found.isPresent()) {
          return found;
        }
      }
      next = lookup.firstSegment(id, segment.endOffset(), timestampMs);
    }
    return Optional.empty();
  }

  /** The first record with the greatest timestamp. */
  Optional<OffsetAndTimestamp> firstWithMaxTimestamp() throws IOException {
    RemoteSegment oldest = lookup.firstSegment(id, fromOffset, -1).orElse(null);
    if (oldest == null) {
      return Optional.empty();
    }
    long maxMs =
        lookup
            .segmentWithMaxTimestamp(id, oldest.endOffset())
            .map(RemoteSegment::maxTimestampMs)
            .orElse(0L);
    List<Chunk> chunks = oldest.maxTimestampMs() < maxMs ? List.of() : chunksOf(oldest);
    if (!chunks.isEmpty()) {
      maxMs = chunks.stream().skip(1).mapToLong(Chunk::maxTimestampMs).reduce(maxMs, Math::max);
      // The first chunk's greatest timestamp may be that of a deleted record.
      Optional<OffsetAndTimestamp> found =
          scan(oldest, chunks.getFirst(), Math.max(0, maxMs), Long.MAX_VALUE);
      if (found.isPresent()) {
        return found;
      }
    }
    return firstAtOrAfter(Math.max(0, maxMs));
  }

  private List<Chunk> chunksOf(RemoteSegment segment) throws IOException {
    return await(() -> cache.index(segment, arrived)).chunksFrom(fromOffset);
  }

  /**
   * Scans a chunk for the record with the greatest timestamp that is at least {@code minMs}. Stops
   * early at the first such record whose timestamp reaches {@code enoughMs}.
   */
  private Optional<OffsetAndTimestamp> scan(
      RemoteSegment segment, Chunk chunk, long minMs, long enoughMs) throws IOException {
    Optional<OffsetAndTimestamp> found = Optional.empty();
    if (chunk.maxTimestampMs() < minMs) {
      return found;
    }
    try (var lease = await(() -> cache.chunk(segment.id(), chunk, arrived))) {
      lease.finish();
      BatchCursor cursor = new BatchCursor(lease.value().file(), 0, chunk.sizeBytes());
      long bestMs = minMs - 1;
      while (bestMs < enoughMs && cursor.advance()) {
        if (cursor.maxTimestamp() <= bestMs || cursor.lastOffset() < fromOffset) {
          continue;
        }
        Optional<Integer> epoch = Optional.of(cursor.leaderEpoch()).filter(each -> each >= 0);
        try (var records = batchAt(cursor).skipKeyValueIterator(BufferSupplier.NO_CACHING)) {
          while (bestMs < enoughMs && records.hasNext()) {
            var record = records.next();
            if (record.timestamp() > bestMs && record.offset() >= fromOffset) {
              bestMs = record.timestamp();
              found = Optional.of(new OffsetAndTimestamp(record.offset(), bestMs, epoch));
            }
          }
        }
      }
    }
    return found;
  }

  private static MutableRecordBatch batchAt(BatchCursor cursor) throws IOException {
    ByteBuffer bytes =
        Objects.requireNonNull(cursor.readWholeBatch()).slice(cursor.bufferIndex(), cursor.size());
    return MemoryRecords.readableRecords(bytes).batchIterator().next();
  }

  private <V> V await(Loader<Optional<V>> attempt) throws IOException {
    while (!signal.isClosed()) {
      Optional<V> value = attempt.load();
      if (value.isPresent()) {
        return value.orElseThrow();
      }
      signal.pause(POLL_NANOS);
    }
    throw new TimeoutException("a search by timestamp took too long");
  }
}
