package io.barnabas.records.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.ReadableBatches;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.Query;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;

/** The requests with which a broker reads from another one's files, to repair a log. */
public final class RepairRequests {
  /**
   * The size limit of one read for a repair, chosen so that the bytes fit into a report after
   * Base64 encoding.
   */
  private static final int MAX_READ_BYTES = 1 << 20;

  private RepairRequests() {}

  /** Asks for the first readable batches within some offsets. */
  public record ReadableBatchesQuery(Uuid topicId, String topic, int partition, OffsetRange offsets)
      implements Query<FoundBatches> {}

  /**
   * The response that locates a replica's first readable batches in an offset range. It is empty if
   * none of those offsets is readable.
   */
  public record FoundBatches(Optional<ReadableBatches> batches) {}

  /** Asks another broker for a byte range of the readable batches that it has located. */
  public record SegmentBytesQuery(
      Uuid topicId,
      String topic,
      int partition,
      ReadableBatches batches,
      int skippedBytes,
      int sizeBytes)
      implements Query<SegmentBytes> {}

  /**
   * The Base64-encoded segment bytes for a repair, which are fewer than requested if the file ends
   * first.
   */
  public record SegmentBytes(String base64) {}

  /** Returns the handlers of the two repair queries, which only nodes may send. */
  public static List<Operation> operations(Replicas replicas) {
    return List.of(
        Operation.async(
            ReadableBatchesQuery.class,
            OperationAcl.NODES,
            (query, _) ->
                replicas
                    .batchSupplier()
                    .find(
                        new TopicIdPartition(query.topicId(), query.partition(), query.topic()),
                        query.offsets())
                    .thenApply(FoundBatches::new)),
        Operation.async(
            SegmentBytesQuery.class, OperationAcl.NODES, (query, _) -> read(replicas, query)));
  }

  private static CompletableFuture<SegmentBytes> read(Replicas replicas, SegmentBytesQuery query) {
    if (query.batches().segmentBaseOffset() < 0
        || query.batches().position() < 0
        || query.skippedBytes() < 0
        || query.sizeBytes() < 0
        || query.sizeBytes() > MAX_READ_BYTES) {
      throw new InvalidRequestException(
          "A read of a segment has no negative number, and at most %s bytes."
              .formatted(MAX_READ_BYTES));
    }
    return replicas
        .batchSupplier()
        .read(
            new TopicIdPartition(query.topicId(), query.partition(), query.topic()),
            query.batches(),
            query.skippedBytes(),
            query.sizeBytes())
        .thenApply(
            bytes -> new SegmentBytes(UTF_8.decode(Base64.getEncoder().encode(bytes)).toString()));
  }
}
