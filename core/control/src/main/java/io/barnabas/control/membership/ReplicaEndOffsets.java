package io.barnabas.control.membership;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.ElectNewest.Newest;
import io.barnabas.net.peers.Peers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Asks brokers for the ends of their replicas' logs. Thread-safe; never waits. */
public final class ReplicaEndOffsets {
  private static final short VERSION = 11;
  private static final int REACHABLE_MS = 2_000;

  private static final Comparator<EpochEnd> BY_AGE =
      Comparator.comparingInt(EpochEnd::epoch).thenComparingLong(EpochEnd::endOffset);

  private final NodeIdentity self;
  private final Peers peers;

  public ReplicaEndOffsets(NodeIdentity self, Peers peers) {
    this.self = self;
    this.peers = peers;
  }

  record Partition(TopicImage topic, int number, PartitionImage state) {
    TopicPartition name() {
      return new TopicPartition(topic.name(), number);
    }

    /**
     * Whether a broker has reported the age of its records. The first release responds with the
     * partition's present epoch instead, in which a log without a leader has no records.
     */
    boolean isKnown(Map<Integer, EpochEnd> ends, int broker) {
      EpochEnd end = ends.get(broker);
      return end != null && end.epoch() != state.leaderEpoch();
    }

    /**
     * The replica whose last record has the newest epoch; of several, the longest. Empty if a
     * broker of the first release is among them, because its log cannot be compared.
     */
    Optional<Newest> newest(Map<Integer, EpochEnd> ends) {
      if (!ends.keySet().stream().allMatch(broker -> isKnown(ends, broker))) {
        return Optional.empty();
      }
      Optional<EpochEnd> last = ends.values().stream().max(BY_AGE);
      return state.replicas().stream()
          .filter(broker -> last.filter(end -> end.equals(ends.get(broker))).isPresent())
          .findFirst()
          .map(broker ->
              new Newest(
                  topic.id(),
                  number,
                  state.partitionEpoch(),
                  broker,
                  last.map(EpochEnd::epoch).orElse(-1)));
    }
  }

  /**
   * The ends of all replicas' logs, by partition and broker. Lacks brokers that do not respond in
   * time.
   */
  CompletableFuture<Map<TopicPartition, Map<Integer, EpochEnd>>> ask(
      ClusterImage image, List<Partition> partitions, int timeoutMs) {
    Map<Integer, List<Partition>> ofBrokers = new HashMap<>();
    for (Partition partition : partitions) {
      for (int broker : partition.state().replicas()) {
        ofBrokers.computeIfAbsent(broker, each -> new ArrayList<>()).add(partition);
      }
    }
    Map<Integer, CompletableFuture<Optional<ListOffsetsResponseData>>> responses = new HashMap<>();
    ofBrokers.forEach((broker, its) ->
        self.brokerAddress(image, broker)
            .ifPresent(to ->
                responses.put(
                    broker,
                    peers
                        .send(to, ApiKeys.LIST_OFFSETS, VERSION, request(its), timeoutMs)
                        .handle((response, failure) ->
                            Optional.ofNullable((ListOffsetsResponseData) response)))));
    return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
        .thenApply(all -> {
          Map<TopicPartition, Map<Integer, EpochEnd>> ends = new HashMap<>();
          responses.forEach(
              (broker, response) -> response.join().ifPresent(said -> add(broker, said, ends)));
          return ends;
        });
  }

  /**
   * Finds the newest reachable replica of leaderless partitions. For an unclean election, which
   * does not wait for missing brokers.
   *
   * @param wanted empty for all partitions
   */
  public CompletableFuture<Map<TopicPartition, Newest>> newestReachable(
      ClusterImage image, Optional<List<TopicPartition>> wanted) {
    Optional<Set<TopicPartition>> some = wanted.map(Set::copyOf);
    List<Partition> leaderless =
        leaderless(image).stream()
            .filter(each -> some.isEmpty() || some.get().contains(each.name()))
            .toList();
    return ask(image, leaderless, REACHABLE_MS)
        .thenApply(ends -> {
          Map<TopicPartition, Newest> newest = new HashMap<>();
          for (Partition each : leaderless) {
            each.newest(ends.getOrDefault(each.name(), Map.of()))
                .ifPresent(found -> newest.put(each.name(), found));
          }
          return newest;
        });
  }

  static List<Partition> leaderless(ClusterImage image) {
    List<Partition> found = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach((number, state) -> {
            if (state.leader() == PartitionImage.NO_LEADER) {
              found.add(new Partition(topic, number, state));
            }
          });
    }
    return found;
  }

  private static ListOffsetsRequestData request(List<Partition> partitions) {
    Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
    for (Partition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic().name(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(partition.number())
                  .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
    }
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID)
        .setTopics(List.copyOf(topics.values()));
  }

  private static void add(
      int broker,
      ListOffsetsResponseData response,
      Map<TopicPartition, Map<Integer, EpochEnd>> ends) {
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse its : topic.partitions()) {
        if (isKnown(its)) {
          ends.computeIfAbsent(
                  new TopicPartition(topic.name(), its.partitionIndex()), each -> new HashMap<>())
              .put(broker, new EpochEnd(its.leaderEpoch(), its.offset()));
        }
      }
    }
  }

  /** A log with a possibly torn end is not served, but its broker reports the readable end. */
  private static boolean isKnown(ListOffsetsPartitionResponse partition) {
    Errors error = Errors.forCode(partition.errorCode());
    return error == Errors.NONE || (error == Errors.KAFKA_STORAGE_ERROR && partition.offset() >= 0);
  }
}
