package io.barnabas.groups.reports;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.groups.RecordTimesQuery;
import io.barnabas.world.FileRegion;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;

/** Finds the timestamps at offsets, for the lag in time. Reads only the headers of batches. */
final class RecordTimes {
  private static final int MAX_THREADS = 4;
  private static final int MAX_SKIPPED_MARKERS = 16;
  private static final int LOG_OVERHEAD = Long.BYTES + Integer.BYTES;

  private final World world;
  private final Replicas replicas;
  private final Semaphore threads = new Semaphore(MAX_THREADS);

  RecordTimes(World world, Replicas replicas) {
    this.world = world;
    this.replicas = replicas;
  }

  private record Position(Replica replica, long offset) {}

  /**
   * Looks up the record timestamps at the query's offsets, in the partitions that this node leads.
   * The reads run on a separate thread, because a disk may hang.
   */
  CompletableFuture<RecordTimesQuery.Report> report(
      RecordTimesQuery query, ClusterImage image, Access access) {
    List<Position> positions =
        query.offsets().entrySet().stream()
            .filter(it ->
                access.allowsInListing(AclOperation.DESCRIBE, ResourceType.TOPIC, it.getKey()))
            .flatMap(
                topic -> positionsInLedPartitions(topic.getKey(), topic.getValue(), image).stream())
            .limit(RecordTimesQuery.MAX_PARTITIONS)
            .toList();
    if (positions.isEmpty()) {
      return CompletableFuture.completedFuture(read(positions));
    }
    if (!threads.tryAcquire()) {
      throw new BrokerNotAvailableException("It is busy with other queries for timestamps");
    }
    return CompletableFuture.completedFuture(positions)
        .thenApplyAsync(this::read, task -> world.threads().startPlatform("record-times", task))
        .whenComplete((_, _) -> threads.release());
  }

  private List<Position> positionsInLedPartitions(
      String topic, Map<Integer, Long> offsets, ClusterImage image) {
    Uuid id = image.topicIds().getOrDefault(topic, Uuid.ZERO_UUID);
    return offsets.entrySet().stream()
        .flatMap(each ->
            replicas
                .get(new TopicIdPartition(id, each.getKey(), topic))
                .filter(Replica::isLeader)
                .map(replica -> new Position(replica, each.getValue()))
                .stream())
        .toList();
  }

  private RecordTimesQuery.Report read(List<Position> positions) {
    Map<String, Map<Integer, Long>> found = new HashMap<>();
    for (Position each : positions) {
      TopicIdPartition id = each.replica().id();
      try {
        timestamp(each.replica(), each.offset())
            .ifPresent(ms ->
                found.computeIfAbsent(id.topic(), _ -> new HashMap<>()).put(id.partition(), ms));
      } catch (ApiException | IOException e) {
        // The leader, the log start or the disk has just changed. The report lacks this partition.
      }
    }
    return new RecordTimesQuery.Report(world.clock().wallTimeMillis(), found);
  }

  private static OptionalLong timestamp(Replica replica, long from) throws IOException {
    if (from < replica.log().view().logStartOffset()) {
      // A report is not worth a download from tiered storage.
      return OptionalLong.empty();
    }
    long offset = from;
    for (int markers = 0; markers <= MAX_SKIPPED_MARKERS; markers++) {
      OptionalInt any = OptionalInt.empty();
      FetchSpec spec = new FetchSpec(offset, 1, true, any, any, ReadLimit.HIGH_WATERMARK, true, -1);
      try (ReplicaRead read = replica.read(spec)) {
        if (read.records().sizeBytes() == 0) {
          break;
        }
        RecordBatch batch = header(read.records().regions().getFirst());
        if (!batch.isControlBatch()) {
          long ms = batch.maxTimestamp();
          return ms < 0 ? OptionalLong.empty() : OptionalLong.of(ms);
        }
        offset = batch.nextOffset();
      }
    }
    return OptionalLong.empty();
  }

  /**
   * Reads the header of the first batch in a file region, and returns it as a batch without
   * records.
   */
  private static RecordBatch header(FileRegion region) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
    if (region.file().read(bytes, region.position()) < bytes.capacity()) {
      throw new IOException("The log ends in the header of a batch");
    }
    bytes.putInt(Long.BYTES, bytes.capacity() - LOG_OVERHEAD).flip();
    return MemoryRecords.readableRecords(bytes).batches().iterator().next();
  }
}
