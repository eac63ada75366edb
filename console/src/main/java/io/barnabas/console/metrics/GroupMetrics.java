package io.barnabas.console.metrics;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.group.CommittedOffset;
import io.barnabas.coordinator.group.GroupReads;
import io.barnabas.coordinator.group.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.server.NodeParts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * The committed offsets and the lag of groups, under the names of kafka_exporter. Each group is
 * reported by the node that coordinates it. That node asks the leaders for the ends of partitions
 * of which it has no in-sync replica.
 */
final class GroupMetrics {
  private record Committed(Labels labels, TopicIdPartition partition, long offset) {}

  private record Members(Labels labels, int count) {}

  /** Kafka counts only groups of the classic protocol under this name. */
  private static final String CLASSIC_GROUPS =
      "kafka_coordinator_group_groupmetadatamanager_numgroups";

  private static final List<String> CLASSIC_STATES =
      List.of("Stable", "PreparingRebalance", "CompletingRebalance", "Empty", "Dead");

  private final NodeParts parts;
  private final ClusterImage image;
  private final List<Members> groups = new ArrayList<>();
  private final List<Committed> offsets = new ArrayList<>();
  private final Map<TopicIdPartition, Long> ends = new HashMap<>();
  private final Map<String, Integer> classicByState = new HashMap<>();

  private GroupMetrics(NodeParts parts) {
    this.parts = parts;
    image = parts.controller().image();
  }

  static void write(NodeParts parts, MetricText text) throws IOException {
    GroupMetrics metrics = new GroupMetrics(parts);
    metrics.read();
    metrics.findEnds();
    metrics.write(text);
    metrics.writeStates(text);
  }

  private void read() {
    List<GroupsState> states;
    try {
      states = parts.groups().readAll(state -> state);
    } catch (ApiException e) {
      // While a partition of the offsets is loaded, its groups have no samples.
      return;
    }
    for (GroupsState state : states) {
      for (ListedGroup group : GroupReads.list(state, List.of(), List.of())) {
        String id = group.groupId();
        if (GroupType.parse(group.groupType()) == GroupType.CLASSIC) {
          classicByState.merge(group.groupState(), 1, Integer::sum);
        }
        groups.add(new Members(Labels.of("consumergroup", id), GroupReads.memberCount(state, id)));
        GroupReads.offsets(state, id, image).forEach((topic, numbers) -> add(id, topic, numbers));
      }
    }
  }

  private void add(String group, NamedTopic topic, Map<Integer, CommittedOffset> numbers) {
    numbers.forEach(
        (number, committed) -> {
          Labels labels =
              Labels.of(
                  "consumergroup",
                  group,
                  "topic",
                  topic.name(),
                  "partition",
                  String.valueOf(number));
          TopicIdPartition partition = new TopicIdPartition(topic.id(), number, topic.name());
          offsets.add(new Committed(labels, partition, committed.offset()));
        });
  }

  private void findEnds() {
    Map<Integer, List<TopicIdPartition>> elsewhere = new HashMap<>();
    for (Committed each : offsets) {
      TopicIdPartition id = each.partition();
      Optional<Replica> here = parts.replicas().get(id).filter(Replica::isReadable);
      if (here.isPresent()) {
        ends.put(id, here.get().highWatermark());
      } else if (!ends.containsKey(id)) {
        image
            .partition(id.topicId(), id.partition())
            .map(PartitionImage::leader)
            .filter(leader -> leader != PartitionImage.NO_LEADER)
            .ifPresent(leader -> elsewhere.computeIfAbsent(leader, _ -> new ArrayList<>()).add(id));
      }
    }
    List<CompletableFuture<Map<TopicIdPartition, Long>>> answers = new ArrayList<>();
    elsewhere.forEach(
        (leader, ids) ->
            answers.add(
                // Groups have no lag while the leader does not answer.
                parts.replicas().highWatermarks(leader, ids).exceptionally(_ -> Map.of())));
    answers.forEach(answer -> ends.putAll(answer.join()));
  }

  private void writeStates(MetricText text) throws IOException {
    text.single(
        CLASSIC_GROUPS,
        MetricType.GAUGE,
        "Groups of the classic protocol that this node coordinates.",
        classicByState.values().stream().mapToInt(Integer::intValue).sum());
    for (String state : CLASSIC_STATES) {
      text.single(
          CLASSIC_GROUPS + state.toLowerCase(Locale.ROOT),
          MetricType.GAUGE,
          "Groups of the classic protocol in the state " + state + ".",
          classicByState.getOrDefault(state, 0));
    }
  }

  private void write(MetricText text) throws IOException {
    text.begin("kafka_consumergroup_members", MetricType.GAUGE, "Members of a group.");
    for (Members each : groups) {
      text.sample(each.labels(), each.count());
    }
    text.begin(
        "kafka_consumergroup_current_offset",
        MetricType.GAUGE,
        "Offset that a group has committed for a partition.");
    for (Committed each : offsets) {
      text.sample(each.labels(), each.offset());
    }
    text.begin(
        "kafka_consumergroup_lag",
        MetricType.GAUGE,
        "Records between a group's committed offset and the end of the partition.");
    for (Committed each : offsets) {
      Long end = ends.get(each.partition());
      if (end != null) {
        text.sample(each.labels(), Math.max(0, end - each.offset()));
      }
    }
  }
}
