package io.barnabas.admin.topics;

import io.barnabas.admin.topics.ReplicaProbe.Progress;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a partition: its state in the cluster metadata, and the progress that it reports.
 *
 * @param lag the number of the leader's records that it lacks
 */
public record ReplicaView(
    int node, boolean isLeader, State state, @Json.Inline Progress progress, OptionalLong lag) {
  enum State {
    /** The replica has all records that were acknowledged with acks=all. */
    IN_SYNC("in sync"),
    /** Not in the ISR, but may lead, because it has all acknowledged records (KIP-966). */
    ELIGIBLE("eligible"),
    /** The replica may lack records. */
    BEHIND("behind");

    private final String text;

    State(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** Asks every node that has a replica of the topic. Returns the replicas by partition. */
  static Map<Integer, List<ReplicaView>> read(ReplicaProbe probe, TopicDescription topic) {
    Map<Node, List<Integer>> hosted = new LinkedHashMap<>();
    for (TopicPartitionInfo partition : topic.partitions()) {
      partition.replicas().stream()
          .filter(node -> !node.isEmpty())
          .forEach(node ->
              hosted.computeIfAbsent(node, _ -> new ArrayList<>()).add(partition.partition()));
    }
    Map<Integer, Map<Integer, Progress>> reported = new HashMap<>();
    hosted.forEach((node, partitions) ->
        probe
            .ask(node, topic.name(), topic.topicId(), partitions)
            .forEach((partition, progress) ->
                reported
                    .computeIfAbsent(partition, _ -> new HashMap<>())
                    .put(node.id(), progress)));
    return topic.partitions().stream()
        .collect(
            Collectors.toMap(
                TopicPartitionInfo::partition,
                each -> of(each, reported.getOrDefault(each.partition(), Map.of()))));
  }

  /** The replicas of a partition, from the progress by node. */
  public static List<ReplicaView> of(
      TopicPartitionInfo partition, Map<Integer, Progress> progress) {
    int leader = partition.leader() == null ? -1 : partition.leader().id();
    OptionalLong leaderEnd = progress.getOrDefault(leader, Progress.UNKNOWN).endOffset();
    List<ReplicaView> replicas = new ArrayList<>();
    for (Node node : partition.replicas()) {
      Progress own = progress.getOrDefault(node.id(), Progress.UNKNOWN);
      replicas.add(
          new ReplicaView(
              node.id(),
              node.id() == leader,
              state(partition, node.id()),
              own,
              lag(leaderEnd, own.endOffset())));
    }
    return replicas;
  }

  /**
   * Returns how many offsets a replica is behind the leader, or empty if either end is unknown. It
   * is never negative, although a replica that was asked after the leader may report a later end.
   */
  private static OptionalLong lag(OptionalLong leaderEnd, OptionalLong end) {
    return leaderEnd.isPresent() && end.isPresent()
        ? OptionalLong.of(Math.max(0, leaderEnd.getAsLong() - end.getAsLong()))
        : OptionalLong.empty();
  }

  private static State state(TopicPartitionInfo partition, int node) {
    if (partition.isr().stream().anyMatch(each -> each.id() == node)) {
      return State.IN_SYNC;
    }
    @Nullable List<Node> eligible = partition.elr();
    return eligible != null && eligible.stream().anyMatch(each -> each.id() == node)
        ? State.ELIGIBLE
        : State.BEHIND;
  }
}
