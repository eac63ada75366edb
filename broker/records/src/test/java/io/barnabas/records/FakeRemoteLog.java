package io.barnabas.records;

import io.barnabas.api.simulated.Wire;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.tiered.Upload;
import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.RemoteLog;
import io.barnabas.replica.remote.RemoteReader;
import io.barnabas.replica.remote.TieredEnd;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.world.FileRegion;
import io.barnabas.world.MemoryFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** Tiered storage in memory, which responds when a test lets it. For simulated threads. */
final class FakeRemoteLog implements RemoteLog, RemoteReader {
  private final Map<TopicIdPartition, NavigableMap<Long, ByteBuffer>> batches = new HashMap<>();
  private final Map<TopicIdPartition, TieredRange> ranges = new HashMap<>();
  private final Map<TopicIdPartition, TieredEnd> ends = new HashMap<>();
  private final List<TopicIdPartition> elected = new ArrayList<>();
  private final CompletableFuture<Void> responding = new CompletableFuture<>();
  private int openSlices;

  void respond() {
    responding.complete(null);
  }

  int openSlices() {
    return openSlices;
  }

  List<TopicIdPartition> elections() {
    return elected;
  }

  TieredRange range(TopicIdPartition id) {
    return ranges.getOrDefault(id, TieredRange.NONE);
  }

  private NavigableMap<Long, ByteBuffer> byLastOffset(TopicIdPartition id) {
    return batches.computeIfAbsent(id, _ -> new TreeMap<>());
  }

  /** Uploads and commits one segment. */
  void upload(Replica replica) throws IOException {
    TopicIdPartition id = replica.id();
    try (Upload upload = replica.tiering().nextUpload(replica.leaderEpoch()).orElseThrow()) {
      FileRegion region = upload.batches().regions().getFirst();
      ByteBuffer all = ByteBuffer.allocate(region.length());
      region.file().read(all, region.position());
      for (int at = 0; at < all.limit(); at += BatchFormat.size(all, at)) {
        byLastOffset(id)
            .put(BatchFormat.lastOffset(all, at), all.slice(at, BatchFormat.size(all, at)));
      }
      ranges.put(
          id, new TieredRange(range(id).startOffset(), upload.endOffset(), upload.lastEpoch()));
      ends.put(id, new TieredEnd(upload.endOffset(), upload.producers()));
    }
    replica.tiering().applyRange(replica.leaderEpoch(), range(id));
  }

  @Override
  public RemoteReader reader() {
    return this;
  }

  @Override
  public void requestTieredRange(TopicIdPartition id) {
    elected.add(id);
  }

  @Override
  public CompletableFuture<TieredRange> raiseLogStart(
      TopicIdPartition id, int leaderEpoch, long offset) {
    ranges.put(
        id,
        new TieredRange(offset, Math.max(offset, range(id).endOffset()), range(id).lastEpoch()));
    return CompletableFuture.completedFuture(range(id));
  }

  @Override
  public Optional<LogSlice> read(
      TopicIdPartition id, long offset, int maxBytes, boolean atLeastOneBatch, Runnable arrived) {
    if (!responding.isDone()) {
      var _ = responding.thenRun(arrived);
      return Optional.empty();
    }
    ByteBuffer batch = byLastOffset(id).ceilingEntry(offset).getValue();
    List<FileRegion> regions =
        atLeastOneBatch || batch.limit() <= maxBytes
            ? List.of(new FileRegion(new MemoryFile(batch), 0, batch.limit()))
            : List.of();
    openSlices++;
    return Optional.of(LogSlice.ofRemote(regions, List.of(), () -> openSlices--));
  }

  /** All records have the first timestamp. */
  @Override
  public CompletableFuture<Optional<OffsetAndTimestamp>> offsetForTimestamp(
      TopicIdPartition id, long fromOffset, long timestampMs) {
    return maxTimestamp(id, fromOffset)
        .thenApply(found -> found.filter(it -> it.timestampMs() >= timestampMs));
  }

  @Override
  public CompletableFuture<Optional<OffsetAndTimestamp>> maxTimestamp(
      TopicIdPartition id, long fromOffset) {
    return responding.thenApply(
        _ -> Optional.of(new OffsetAndTimestamp(fromOffset, Wire.FIRST_TIMESTAMP, Optional.of(0))));
  }

  @Override
  public CompletableFuture<Optional<TieredEnd>> fetchTieredEnd(TopicIdPartition id) {
    return CompletableFuture.completedFuture(Optional.ofNullable(ends.get(id)));
  }
}
