package io.barnabas.records.replication;

import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.control.membership.ReplicaLogField;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.net.peers.Peers;
import io.barnabas.replica.link.LogEnds;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Asks other brokers for the ends of their own logs, with Kafka's replica id for debugging. A
 * broker that does not serve the partition can still report its readable end, beside the error.
 */
final class PeerLogEnds implements LogEnds {
  private static final short VERSION = 11;
  private static final int TIMEOUT_MS = 5_000;

  /** The timeout of requests for which a metrics scrape or a client is waiting. */
  private static final int SHORT_TIMEOUT_MS = 1_000;

  private final NodeIdentity self;
  private final Supplier<ClusterImage> images;
  private final Peers peers;
  private final Peers forClients;

  PeerLogEnds(NodeIdentity self, Supplier<ClusterImage> images, Peers peers, Peers forClients) {
    this.self = self;
    this.images = images;
    this.peers = peers;
    this.forClients = forClients;
  }

  @Override
  public CompletableFuture<Optional<ReplicaLog>> requestLogSummary(
      int broker, TopicIdPartition id) {
    ClusterImage image = images.get();
    if (image.broker(broker).isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return self.brokerAddress(image, broker)
        .map(to ->
            peers
                .send(to, ApiKeys.LIST_OFFSETS, VERSION, request(id), TIMEOUT_MS)
                .thenCompose(PeerLogEnds::toResponse))
        .orElseGet(() -> failed("its address is not known"));
  }

  @Override
  public CompletableFuture<Map<TopicIdPartition, Long>> highWatermarks(
      int leader, Collection<TopicIdPartition> ids) {
    return latestOffsets(leader, IsolationLevel.READ_UNCOMMITTED, ids);
  }

  @Override
  public CompletableFuture<Map<TopicIdPartition, Long>> lastStableOffsets(
      int leader, Collection<TopicIdPartition> ids) {
    return latestOffsets(leader, IsolationLevel.READ_COMMITTED, ids);
  }

  private CompletableFuture<Map<TopicIdPartition, Long>> latestOffsets(
      int leader, IsolationLevel isolation, Collection<TopicIdPartition> ids) {
    return sendListOffsets(
            leader, ListOffsetsRequest.CONSUMER_REPLICA_ID, isolation, ids, PeerLogEnds::latest)
        .thenApply(responses -> {
          Map<TopicIdPartition, Long> ends = new HashMap<>();
          responses.forEach((id, response) -> {
            if (response.errorCode() == Errors.NONE.code()) {
              ends.put(id, response.offset());
            }
          });
          return ends;
        });
  }

  @Override
  public CompletableFuture<Set<TopicIdPartition>> partitionsWithoutNewerEpoch(
      int broker, Map<TopicIdPartition, Integer> leaderEpochs) {
    return sendListOffsets(
            broker,
            ListOffsetsRequest.DEBUGGING_REPLICA_ID,
            IsolationLevel.READ_UNCOMMITTED,
            leaderEpochs.keySet(),
            id -> latest(id).setCurrentLeaderEpoch(Objects.requireNonNull(leaderEpochs.get(id))))
        .thenApply(responses ->
            responses.entrySet().stream()
                .filter(each -> hasNoNewerEpoch(Errors.forCode(each.getValue().errorCode())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
  }

  /**
   * Returns whether a broker's error code shows that it has no leader epoch newer than the one
   * sent. UNKNOWN_LEADER_EPOCH counts, because that broker's epoch is older.
   */
  private static boolean hasNoNewerEpoch(Errors response) {
    return response == Errors.NONE || response == Errors.UNKNOWN_LEADER_EPOCH;
  }

  private CompletableFuture<Map<TopicIdPartition, ListOffsetsPartitionResponse>> sendListOffsets(
      int broker,
      int replicaId,
      IsolationLevel isolation,
      Collection<TopicIdPartition> ids,
      Function<TopicIdPartition, ListOffsetsPartition> toRequest) {
    Map<TopicPartition, TopicIdPartition> byName = new HashMap<>();
    Map<String, ListOffsetsTopic> topics = new HashMap<>();
    for (TopicIdPartition id : ids) {
      byName.put(id.topicPartition(), id);
      topics
          .computeIfAbsent(id.topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(toRequest.apply(id));
    }
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(replicaId)
            .setIsolationLevel(isolation.id())
            .setTopics(List.copyOf(topics.values()));
    return self.brokerAddress(images.get(), broker)
        .map(to -> forClients.send(to, ApiKeys.LIST_OFFSETS, VERSION, request, SHORT_TIMEOUT_MS))
        .orElseGet(() -> failed("its address is not known"))
        .thenApply(reply -> byId((ListOffsetsResponseData) reply, byName));
  }

  private static Map<TopicIdPartition, ListOffsetsPartitionResponse> byId(
      ListOffsetsResponseData reply, Map<TopicPartition, TopicIdPartition> byName) {
    Map<TopicIdPartition, ListOffsetsPartitionResponse> responses = new HashMap<>();
    for (ListOffsetsTopicResponse topic : reply.topics()) {
      for (ListOffsetsPartitionResponse partition : topic.partitions()) {
        TopicIdPartition id =
            byName.get(new TopicPartition(topic.name(), partition.partitionIndex()));
        if (id != null) {
          responses.put(id, partition);
        }
      }
    }
    return responses;
  }

  private static ListOffsetsPartition latest(TopicIdPartition id) {
    return new ListOffsetsPartition()
        .setPartitionIndex(id.partition())
        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
  }

  @Override
  public long brokerEpoch(int broker) {
    return images.get().broker(broker).map(BrokerImage::epoch).orElse(-1L);
  }

  private static ListOffsetsRequestData request(TopicIdPartition id) {
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID)
        .setTopics(
            List.of(new ListOffsetsTopic().setName(id.topic()).setPartitions(List.of(latest(id)))));
  }

  private static CompletableFuture<Optional<ReplicaLog>> toResponse(ApiMessage reply) {
    ListOffsetsPartitionResponse its =
        ((ListOffsetsResponseData) reply).topics().getFirst().partitions().getFirst();
    Optional<ReplicaLog> log =
        ReplicaLogField.read(its)
            .filter(it ->
                its.errorCode() == Errors.NONE.code()
                    || it.condition() == LogCondition.AMBIGUOUS_TAIL);
    return log.isPresent()
        ? CompletableFuture.completedFuture(log)
        : failed("it responded with " + Errors.forCode(its.errorCode()));
  }

  private static <T> CompletableFuture<T> failed(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
  }
}
