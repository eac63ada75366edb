package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.History.Seen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * A partition as its leader serves it to consumers, from the log start to the high watermark.
 *
 * @param batches the first one may begin below the start
 */
public record PartitionContent(long start, long end, List<RecordBatch> batches) {
  /** The names of transaction markers begin with it. */
  static final String MARKER = "#";

  /** Empty if the leader does not serve all of it now. */
  public static Optional<PartitionContent> read(
      ClusterRun run, Client client, String topic, int number) {
    Optional<Long> end = offset(run, client, topic, number, ListOffsetsRequest.LATEST_TIMESTAMP);
    Optional<Long> start = logStart(run, client, topic, number);
    if (start.isEmpty() || end.isEmpty()) {
      return Optional.empty();
    }
    List<RecordBatch> batches = new ArrayList<>();
    long next = start.get();
    while (next < end.get()) {
      List<RecordBatch> more = fetch(run, client, topic, number, next);
      if (more.isEmpty()) {
        return Optional.empty();
      }
      batches.addAll(more);
      next = more.getLast().nextOffset();
    }
    return Optional.of(new PartitionContent(start.get(), next, batches));
  }

  public static PartitionContent await(ClusterRun run, Client client, TopicPartition partition) {
    return run.awaitResult(
        partition + " can be read",
        () -> read(run, client, partition.topic(), partition.partition()));
  }

  public static Optional<Long> logStart(ClusterRun run, Client client, String topic, int number) {
    return offset(run, client, topic, number, ListOffsetsRequest.EARLIEST_TIMESTAMP);
  }

  private static Optional<Long> offset(
      ClusterRun run, Client client, String topic, int number, long timestamp) {
    var wanted = new ListOffsetsTopic().setName(topic);
    wanted
        .partitions()
        .add(new ListOffsetsPartition().setPartitionIndex(number).setTimestamp(timestamp));
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTopics(List.of(wanted));
    return run.askLeader(client, topic, number, request, ListOffsetsResponseData.class)
        .map(response -> response.topics().getFirst().partitions().getFirst())
        .filter(result -> result.errorCode() == Errors.NONE.code())
        .map(result -> result.offset());
  }

  private static List<RecordBatch> fetch(
      ClusterRun run, Client client, String topic, int number, long offset) {
    List<RecordBatch> batches = new ArrayList<>();
    LeaderRequests.fetch(
            run, client, new TopicPartition(topic, number), offset, IsolationLevel.READ_UNCOMMITTED)
        .filter(result -> result.errorCode() == Errors.NONE.code())
        .ifPresent(result -> ((MemoryRecords) result.records()).batches().forEach(batches::add));
    batches.forEach(RecordBatch::ensureValid);
    return batches;
  }

  /** What tells a record from all others. A tombstone needs the header for that. */
  public static String nameOf(Record record) {
    for (Header header : record.headers()) {
      if (header.key().equals("name")) {
        return Utils.utf8(header.value());
      }
    }
    return Utils.utf8(record.value());
  }

  /** The records and markers of some batches, from an offset on. */
  public static List<Seen> seen(Iterable<? extends RecordBatch> batches, long from) {
    List<Seen> seen = new ArrayList<>();
    for (RecordBatch batch : batches) {
      for (Record record : batch) {
        if (record.offset() >= from) {
          seen.add(
              new Seen(
                  record.offset(),
                  batch.isControlBatch() ? nameOf(batch, record) : nameOf(record)));
        }
      }
    }
    return seen;
  }

  private static String nameOf(RecordBatch batch, Record marker) {
    return "%s%s of %s at %s"
        .formatted(
            MARKER, ControlRecordType.parse(marker.key()), batch.producerId(), marker.offset());
  }

  public List<Seen> seen() {
    return seen(batches, start);
  }

  public long sizeBytes() {
    return batches.stream().mapToLong(RecordBatch::sizeInBytes).sum();
  }
}
