package io.barnabas.control.membership;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.ElectNewest.Newest;
import io.barnabas.net.peers.Peers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Asks brokers for the end offsets and conditions of their replicas' logs, so that the controller
 * can compare them. Thread-safe; never blocks.
 */
public final class ReplicaEndOffsets {
  private static final short VERSION = 11;
  private static final int REACHABLE_MS = 2_000;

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
     * Returns whether a broker has reported its log with the true leader epoch of the last record.
     * The first Barnabas release reports the partition's current epoch instead, in which a
     * leaderless log cannot have records.
     */
    boolean hasReportedLastEpoch(Map<Integer, ReplicaLog> logs, int broker) {
      ReplicaLog log = logs.get(broker);
      return log != null && (!log.isIntact() || log.readableEnd().epoch() != state.leaderEpoch());
    }

    /**
     * Returns the undamaged replica whose last record has the newest leader epoch, and of several
     * such replicas the longest; empty if no usable log was reported.
     */
    Optional<Newest> newestReplica(Map<Integer, ReplicaLog> logs) {
      List<Integer> usable =
          state.replicas().stream().filter(broker -> isUsable(logs, broker)).toList();
      return LogComparison.newestOrEmptiedReplicas(state, usable, logs).stream()
          .findFirst()
          .map(broker ->
              new Newest(
                  topic.id(),
                  number,
                  state.partitionEpoch(),
                  broker,
                  Objects.requireNonNull(logs.get(broker)).readableEnd().epoch()));
    }

    /** Whether a broker has reported a log that can lead without a repair. */
    boolean isUsable(Map<Integer, ReplicaLog> logs, int broker) {
      ReplicaLog log = logs.get(broker);
      return log != null
          && !log.isDamaged()
          && !state.needsRepair(broker)
          && hasReportedLastEpoch(logs, broker);
    }
  }

  /**
   * Asks the brokers of all replicas of these partitions for their logs' ends. The result is by
   * partition and broker ID, and lacks brokers that do not respond in time.
   */
  CompletableFuture<Map<TopicPartition, Map<Integer, ReplicaLog>>> requestLogEnds(
      ClusterImage image, List<Partition> partitions, int timeoutMs) {
    Map<Integer, List<Partition>> ofBrokers = new HashMap<>();
    for (Partition partition : partitions) {
      for (int broker : partition.state().replicas()) {
        ofBrokers.computeIfAbsent(broker, each -> new ArrayList<>()).add(partition);
      }
    }
    Map<Integer, CompletableFuture<Map<TopicPartition, ReplicaLog>>> responses = new HashMap<>();
    ofBrokers.forEach((broker, its) ->
        responses.put(broker, requestLogEnds(image, broker, request(its, false), timeoutMs)));
    return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
        .thenApply(all -> {
          Map<TopicPartition, Map<Integer, ReplicaLog>> logs = new HashMap<>();
          responses.forEach((broker, response) ->
              response
                  .join()
                  .forEach((name, log) ->
                      logs.computeIfAbsent(name, _ -> new HashMap<>()).put(broker, log)));
          return logs;
        });
  }

  /**
   * Asks one broker for the ends of its logs in the partitions' current leader epochs. It reports
   * an intact log only once it knows that the partition has no leader, so that the log cannot grow
   * any more. The result is empty if the broker does not respond in time.
   */
  CompletableFuture<Map<TopicPartition, ReplicaLog>> requestLogEndsInCurrentEpoch(
      ClusterImage image, int broker, List<Partition> partitions, int timeoutMs) {
    return requestLogEnds(image, broker, request(partitions, true), timeoutMs);
  }

  private CompletableFuture<Map<TopicPartition, ReplicaLog>> requestLogEnds(
      ClusterImage image, int broker, ListOffsetsRequestData request, int timeoutMs) {
    return self.brokerAddress(image, broker)
        .map(to ->
            peers
                .send(to, ApiKeys.LIST_OFFSETS, VERSION, request, timeoutMs)
                .handle((response, failure) ->
                    failure == null
                        ? logsIn((ListOffsetsResponseData) response)
                        : Map.<TopicPartition, ReplicaLog>of()))
        .orElseGet(() -> CompletableFuture.completedFuture(Map.of()));
  }

  /**
   * Asks the reachable brokers for their logs of the partitions that may need an unclean election,
   * without waiting for missing brokers. The result is by partition and broker ID. It omits a
   * partition that has a replica on a broker of the first release, whose log cannot be compared.
   *
   * @param wanted the partitions to ask about; empty for all
   */
  public CompletableFuture<Map<TopicPartition, Map<Integer, ReplicaLog>>>
      requestLogsForUncleanElection(ClusterImage image, Optional<List<TopicPartition>> wanted) {
    Optional<Set<TopicPartition>> some = wanted.map(Set::copyOf);
    // A leader waits to compare its ambiguous tail only while an eligible replica is unavailable.
    List<Partition> asked =
        partitionsMatching(
                image,
                state -> state.leader() == PartitionImage.NO_LEADER || !state.elr().isEmpty())
            .stream()
            .filter(each -> some.isEmpty() || some.get().contains(each.name()))
            .toList();
    return requestLogEnds(image, asked, REACHABLE_MS)
        .thenApply(logs -> {
          for (Partition each : asked) {
            Map<Integer, ReplicaLog> its = logs.getOrDefault(each.name(), Map.of());
            if (each.state().leader() == PartitionImage.NO_LEADER
                && !its.keySet().stream()
                    .allMatch(broker -> each.hasReportedLastEpoch(its, broker))) {
              logs.remove(each.name());
            }
          }
          return logs;
        });
  }

  static List<Partition> leaderlessPartitions(ClusterImage image) {
    return partitionsMatching(image, state -> state.leader() == PartitionImage.NO_LEADER);
  }

  private static List<Partition> partitionsMatching(
      ClusterImage image, Predicate<PartitionImage> condition) {
    List<Partition> found = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach((number, state) -> {
            if (condition.test(state)) {
              found.add(new Partition(topic, number, state));
            }
          });
    }
    return found;
  }

  private static ListOffsetsRequestData request(List<Partition> partitions, boolean namesEpoch) {
    Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
    for (Partition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic().name(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(partition.number())
                  .setCurrentLeaderEpoch(namesEpoch ? partition.state().leaderEpoch() : -1)
                  .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
    }
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID)
        .setTopics(List.copyOf(topics.values()));
  }

  private static Map<TopicPartition, ReplicaLog> logsIn(ListOffsetsResponseData response) {
    Map<TopicPartition, ReplicaLog> logs = new HashMap<>();
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse its : topic.partitions()) {
        ReplicaLogField.read(its)
            .ifPresent(
                log -> logs.put(new TopicPartition(topic.name(), its.partitionIndex()), log));
      }
    }
    return logs;
  }
}
