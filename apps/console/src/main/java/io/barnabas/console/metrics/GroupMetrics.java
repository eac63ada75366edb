package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.server.NodeParts;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * The committed offsets and the lag of groups, under the names of kafka_exporter. Each group is
 * reported by the node that coordinates it. That node asks the leaders for the ends of partitions
 * of which it has no in-sync replica. Each metric is a pass over the groups, so a page keeps
 * nothing for each group or offset.
 */
public final class GroupMetrics {
  /**
   * The length at which a group ID is truncated in labels. An ID may have 32 KiB, and is repeated
   * in each of the group's samples.
   */
  private static final int MAX_ID_CHARACTERS = 512;

  /** Kafka counts only groups of the classic protocol under this name. */
  private static final String CLASSIC_GROUPS =
      "kafka_coordinator_group_groupmetadatamanager_numgroups";

  public static final List<String> CLASSIC_STATES =
      List.of("Stable", "PreparingRebalance", "CompletingRebalance", "Empty", "Dead");
  private static final List<String> SHARE_STATES = List.of("Stable", "Empty", "Dead");

  private final NodeParts parts;
  private final ClusterImage image;
  private final List<GroupsState> states;

  /** The partitions with committed offsets. */
  private final Set<TopicIdPartition> committed = new HashSet<>();

  private final Map<String, Integer> classicByState = new HashMap<>();
  private final Map<String, Integer> shareByState = new HashMap<>();
  private int classicGroups;

  private GroupMetrics(NodeParts parts) {
    this.parts = parts;
    image = parts.controller().image();
    states = states(parts);
  }

  static void write(NodeParts parts, MetricText text) throws IOException {
    GroupMetrics metrics = new GroupMetrics(parts);
    metrics.writeMembers(text);
    metrics.writeOffsets(text);
    metrics.writeLags(text);
    metrics.writeOverdue(text);
    metrics.writeStates(text);
  }

  /**
   * Counts the groups of one type that this node coordinates.
   *
   * @param inStates the states that count; empty for all
   */
  public static long count(NodeParts parts, GroupType type, List<String> inStates) {
    return states(parts).stream()
        .mapToLong(state -> GroupReads.list(state, inStates, List.of(type.toString())).size())
        .sum();
  }

  private static List<GroupsState> states(NodeParts parts) {
    try {
      return parts.groups().readAll(state -> state);
    } catch (ApiException e) {
      // While a partition of the offsets is loaded, its groups have no samples.
      return List.of();
    }
  }

  private static List<ListedGroup> groups(GroupsState state) {
    return GroupReads.list(state, List.of(), List.of());
  }

  /** A long id is truncated, and gets a hash, because two samples must not have the same labels. */
  static String shortened(String id) {
    if (id.length() <= MAX_ID_CHARACTERS) {
      return id;
    }
    return id.substring(0, MAX_ID_CHARACTERS) + "..." + UUID.nameUUIDFromBytes(id.getBytes(UTF_8));
  }

  private static Labels labels(String id) {
    return Labels.of("consumergroup", shortened(id));
  }

  private void writeMembers(MetricText text) throws IOException {
    text.begin("kafka_consumergroup_members", MetricType.GAUGE, "Members of a group.");
    for (GroupsState state : states) {
      for (ListedGroup group : groups(state)) {
        GroupType type = GroupType.parse(group.groupType());
        if (type == GroupType.CLASSIC) {
          classicByState.merge(group.groupState(), 1, Integer::sum);
          classicGroups++;
        } else if (type == GroupType.SHARE) {
          shareByState.merge(group.groupState(), 1, Integer::sum);
        }
        text.sample(labels(group.groupId()), GroupReads.memberCount(state, group.groupId()));
      }
    }
  }

  private void writeOffsets(MetricText text) throws IOException {
    text.begin(
        "kafka_consumergroup_current_offset",
        MetricType.GAUGE,
        "Offset that a group has committed for a partition.");
    forEachOffset((labels, partition, offset) -> {
      text.sample(labels, offset);
      committed.add(partition);
    });
  }

  private void writeLags(MetricText text) throws IOException {
    Map<TopicIdPartition, Long> ends = HighWatermarks.of(committed, parts.replicas(), image);
    text.begin(
        "kafka_consumergroup_lag",
        MetricType.GAUGE,
        "Records between a group's committed offset and the end of the partition.");
    forEachOffset((labels, partition, offset) -> {
      Long end = ends.get(partition);
      if (end != null) {
        text.sample(labels, Math.max(0, end - offset));
      }
    });
  }

  private void writeOverdue(MetricText text) throws IOException {
    text.begin(
        "barnabas_group_stuck_partitions",
        MetricType.GAUGE,
        "Partitions in which a group's members have stopped committing while records keep coming.");
    for (Map.Entry<String, Long> each : parts.overduePartitions().get().entrySet()) {
      text.sample(labels(each.getKey()), each.getValue());
    }
  }

  private interface OffsetWriter {
    void write(Labels labels, TopicIdPartition partition, long offset) throws IOException;
  }

  private void forEachOffset(OffsetWriter writer) throws IOException {
    for (GroupsState state : states) {
      for (ListedGroup group : groups(state)) {
        Labels labels = labels(group.groupId());
        GroupReads.readOffsets(
            state,
            group.groupId(),
            image,
            (id, offset) ->
                writer.write(labels.andTopic(id.topic()).andPartition(id.partition()), id, offset));
      }
    }
  }

  private void writeStates(MetricText text) throws IOException {
    text.writeSingleSample(
        CLASSIC_GROUPS,
        MetricType.GAUGE,
        "Groups of the classic protocol that this node coordinates.",
        classicGroups);
    for (String state : CLASSIC_STATES) {
      text.writeSingleSample(
          CLASSIC_GROUPS + state.toLowerCase(Locale.ROOT),
          MetricType.GAUGE,
          "Groups of the classic protocol in the state " + state + ".",
          classicByState.getOrDefault(state, 0));
    }
    text.begin(
        "kafka_server_group_coordinator_metrics_share_group_count",
        MetricType.GAUGE,
        "Share groups that this node coordinates.");
    for (String state : SHARE_STATES) {
      text.sample(Labels.of("state", state), shareByState.getOrDefault(state, 0));
    }
  }
}
