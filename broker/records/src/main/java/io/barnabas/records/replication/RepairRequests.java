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
  /** In Base64, so many bytes still fit into a report. */
  private static final int MAX_READ_BYTES = 1 << 20;

  private RepairRequests() {}

  /** Asks for the first readable batches within some offsets. */
  public record ReadableBatchesQuery(Uuid topicId, String topic, int partition, OffsetRange offsets)
      implements Query<FoundBatches> {}

  /** Has no batches if the replica can read none of the offsets. */
  public record FoundBatches(Optional<ReadableBatches> batches) {}

  /** Asks for a part of the batches that were found. */
  public record SegmentBytesQuery(
      Uuid topicId,
      String topic,
      int partition,
      ReadableBatches batches,
      int skippedBytes,
      int sizeBytes)
      implements Query<SegmentBytes> {}

  /** Has fewer bytes than were asked for if the file ends first. */
  public record SegmentBytes(String base64) {}

  /** The handlers of both requests, which only nodes may send. */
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
