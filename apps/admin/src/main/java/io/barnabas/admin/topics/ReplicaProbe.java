package io.barnabas.admin.topics;

import io.barnabas.admin.client.NodeClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Asks nodes about their own replicas, which no admin client does. ListOffsets, as Kafka's
 * debugging tools send it, gives the end of the log. A Fetch at that end gives the high watermark,
 * without records. Not thread-safe.
 */
public final class ReplicaProbe implements Closeable {
  private static final int RESPONSE_LIMIT_MS = 2_000;
  private static final int MAX_BYTES = 1;

  private final NodeClient client;

  /**
   * The offsets that a replica reports for its own log.
   *
   * @param leaderEpoch the newest leader epoch in its log
   * @param startOffset its log start offset
   * @param endOffset its log end offset
   * @param highWatermark its high watermark, below which all in-sync replicas have the records
   */
  public record Progress(
      OptionalInt leaderEpoch,
      OptionalLong startOffset,
      OptionalLong endOffset,
      OptionalLong highWatermark) {
    /** The progress of a replica that does not respond. */
    static final Progress UNKNOWN =
        new Progress(
            OptionalInt.empty(), OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());
  }

  /**
   * Creates a probe, which connects on first use.
   *
   * @param properties the configuration of an admin client
   */
  public ReplicaProbe(Properties properties) {
    client = new NodeClient(properties, true);
  }

  /**
   * The progress of a node's replicas of a topic. Leaves out partitions that the node does not
   * report.
   */
  Map<Integer, Progress> ask(Node node, String topic, Uuid id, List<Integer> partitions) {
    try {
      Map<Integer, ListOffsetsPartitionResponse> ends = ends(node, topic, partitions);
      return progress(node, topic, id, ends);
    } catch (IOException e) {
      // The node is down or silent. The output still shows the cluster's view of its replicas.
      return Map.of();
    }
  }

  private Map<Integer, ListOffsetsPartitionResponse> ends(
      Node node, String topic, List<Integer> partitions) throws IOException {
    ListOffsetsTopic asked = new ListOffsetsTopic().setName(topic);
    for (int partition : partitions) {
      asked
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(partition)
                  .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
    }
    ListOffsetsRequest.Builder request =
        ListOffsetsRequest.Builder.forReplica(
                ApiKeys.LIST_OFFSETS.latestVersion(), ListOffsetsRequest.DEBUGGING_REPLICA_ID)
            .setTargetTimes(List.of(asked));
    ListOffsetsResponse response =
        (ListOffsetsResponse) client.ask(node, request, RESPONSE_LIMIT_MS);
    Map<Integer, ListOffsetsPartitionResponse> ends = new LinkedHashMap<>();
    response.topics().stream()
        .flatMap(each -> each.partitions().stream())
        .filter(each -> each.errorCode() == Errors.NONE.code())
        .forEach(each -> ends.put(each.partitionIndex(), each));
    return ends;
  }

  private Map<Integer, Progress> progress(
      Node node, String topic, Uuid id, Map<Integer, ListOffsetsPartitionResponse> ends)
      throws IOException {
    Map<TopicPartition, FetchRequest.PartitionData> asked = new LinkedHashMap<>();
    Map<Integer, Progress> progress = new HashMap<>();
    ends.forEach((partition, end) -> {
      asked.put(
          new TopicPartition(topic, partition),
          new FetchRequest.PartitionData(
              id,
              end.offset(),
              FetchRequest.INVALID_LOG_START_OFFSET,
              MAX_BYTES,
              Optional.empty()));
      progress.put(
          partition,
          new Progress(
              emptyIfNegative(end.leaderEpoch()),
              OptionalLong.empty(),
              emptyIfNegative(end.offset()),
              OptionalLong.empty()));
    });
    FetchRequest.Builder request =
        FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), 0, 0, asked)
            .setMaxBytes(MAX_BYTES);
    FetchResponse response = (FetchResponse) client.ask(node, request, RESPONSE_LIMIT_MS);
    response.data().responses().stream()
        .flatMap(each -> each.partitions().stream())
        .filter(each -> each.errorCode() == Errors.NONE.code())
        .forEach(each ->
            progress.computeIfPresent(
                each.partitionIndex(),
                (partition, known) ->
                    new Progress(
                        known.leaderEpoch(),
                        emptyIfNegative(each.logStartOffset()),
                        known.endOffset(),
                        emptyIfNegative(each.highWatermark()))));
    return progress;
  }

  private static OptionalLong emptyIfNegative(long offset) {
    return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
  }

  private static OptionalInt emptyIfNegative(int epoch) {
    return epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  @Override
  public void close() {
    client.close();
  }
}
