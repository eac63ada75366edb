package io.barnabas.console.metrics;

import io.barnabas.coordinator.group.GroupReads;
import io.barnabas.coordinator.group.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.server.NodeParts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  /** A committed offset in a partition. Another node knows that partition's end. */
  private record Elsewhere(TopicIdPartition partition, Row row) {}

  // The columns of an offset.
  private static final int OFFSET = 0;
  private static final int LAG = 1;

  private static final long UNKNOWN = -1;

  /** Kafka counts only groups of the classic protocol under this name. */
  private static final String CLASSIC_GROUPS =
      "kafka_coordinator_group_groupmetadatamanager_numgroups";

  private static final List<String> CLASSIC_STATES =
      List.of("Stable", "PreparingRebalance", "CompletingRebalance", "Empty", "Dead");

  private final NodeParts parts;
  private final ClusterImage image;
  private final List<Row> groups = new ArrayList<>();
  private final List<Row> offsets = new ArrayList<>();
  private final List<Elsewhere> elsewhere = new ArrayList<>();
  private final Map<String, Integer> classicByState = new HashMap<>();
  private int classicGroups;

  private GroupMetrics(NodeParts parts) {
    this.parts = parts;
    image = parts.controller().image();
  }

  static void write(NodeParts parts, MetricText text) throws IOException {
    GroupMetrics metrics = new GroupMetrics(parts);
    metrics.read();
    if (!metrics.elsewhere.isEmpty()) {
      metrics.askLeaders();
    }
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
        read(state, group);
      }
    }
  }

  private void read(GroupsState state, ListedGroup group) {
    String id = group.groupId();
    if (GroupType.parse(group.groupType()) == GroupType.CLASSIC) {
      classicByState.put(
          group.groupState(), classicByState.getOrDefault(group.groupState(), 0) + 1);
      classicGroups++;
    }
    Labels labels = Labels.of("consumergroup", id);
    groups.add(new Row(labels, GroupReads.memberCount(state, id)));
    GroupReads.readOffsets(state, id, image, (partition, offset) -> add(labels, partition, offset));
  }

  private void add(Labels group, TopicIdPartition partition, long offset) {
    Labels labels = group.andTopic(partition.topic()).andPartition(partition.partition());
    Row row = new Row(labels, offset, UNKNOWN);
    offsets.add(row);
    Optional<Replica> here = parts.replicas().get(partition);
    if (here.isPresent() && here.get().isReadable()) {
      setEnd(row, here.get().highWatermark());
    } else {
      elsewhere.add(new Elsewhere(partition, row));
    }
  }

  private static void setEnd(Row row, long end) {
    row.values[LAG] = Math.max(0, end - row.values[OFFSET]);
  }

  private void askLeaders() {
    Map<Integer, Set<TopicIdPartition>> byLeader = new HashMap<>();
    for (Elsewhere each : elsewhere) {
      TopicIdPartition id = each.partition();
      image
          .partition(id.topicId(), id.partition())
          .map(PartitionImage::leader)
          .filter(leader -> leader != PartitionImage.NO_LEADER)
          .ifPresent(leader -> byLeader.computeIfAbsent(leader, _ -> new HashSet<>()).add(id));
    }
    List<CompletableFuture<Map<TopicIdPartition, Long>>> answers = new ArrayList<>();
    byLeader.forEach(
        (leader, ids) ->
            answers.add(
                // Groups have no lag while the leader does not answer.
                parts
                    .replicas()
                    .highWatermarks(leader, List.copyOf(ids))
                    .exceptionally(_ -> Map.of())));
    Map<TopicIdPartition, Long> ends = new HashMap<>();
    answers.forEach(answer -> ends.putAll(answer.join()));
    for (Elsewhere each : elsewhere) {
      Long end = ends.get(each.partition());
      if (end != null) {
        setEnd(each.row(), end);
      }
    }
  }

  private void writeStates(MetricText text) throws IOException {
    text.single(
        CLASSIC_GROUPS,
        MetricType.GAUGE,
        "Groups of the classic protocol that this node coordinates.",
        classicGroups);
    for (String state : CLASSIC_STATES) {
      text.single(
          CLASSIC_GROUPS + state.toLowerCase(Locale.ROOT),
          MetricType.GAUGE,
          "Groups of the classic protocol in the state " + state + ".",
          classicByState.getOrDefault(state, 0));
    }
  }

  private void write(MetricText text) throws IOException {
    text.gauge("kafka_consumergroup_members", "Members of a group.", groups, 0);
    text.gauge(
        "kafka_consumergroup_current_offset",
        "Offset that a group has committed for a partition.",
        offsets,
        OFFSET);
    text.begin(
        "kafka_consumergroup_lag",
        MetricType.GAUGE,
        "Records between a group's committed offset and the end of the partition.");
    for (Row each : offsets) {
      if (each.values[LAG] != UNKNOWN) {
        text.sample(each.labels, each.values[LAG]);
      }
    }
  }
}
