package io.barnabas.admin.groups;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.queues.ShareOffsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** The lag of several groups, from one round of Kafka's own requests. */
final class GroupLags {
  /** The maximum number of groups whose lag is read with one set of requests. */
  static final int MAX_GROUPS = 200;

  private final Map<String, ShareOffsets> queues;
  private final Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
  private final UnreadRecords unread;

  /**
   * Reads the groups' offsets from their coordinators, and the partitions' ends from their leaders.
   *
   * @param topic counts only the lag in this topic
   */
  GroupLags(Admin admin, NodeClient client, Map<String, GroupType> groups, Optional<String> topic) {
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    groups.forEach((group, type) -> {
      if (type != GroupType.SHARE) {
        specs.put(group, new ListConsumerGroupOffsetsSpec());
      }
    });
    ListConsumerGroupOffsetsResult responses = admin.listConsumerGroupOffsets(specs);
    queues = queues(admin, groups.keySet().stream().filter(it -> !specs.containsKey(it)).toList());
    Map<TopicPartition, Long> lowest = new HashMap<>();
    for (String group : groups.keySet()) {
      Map<TopicPartition, Long> offsets =
          specs.containsKey(group)
              ? committed(responses, group)
              : new HashMap<>(queues.getOrDefault(group, ShareOffsets.NONE).starts());
      topic.ifPresent(name -> offsets.keySet().removeIf(id -> !id.topic().equals(name)));
      offsets.forEach((id, offset) -> lowest.merge(id, offset, Math::min));
      committed.put(group, offsets);
    }
    unread = UnreadRecords.read(admin, client, lowest.keySet(), Set.of(), lowest);
  }

  /**
   * Returns a group's total lag in records, or empty if it has no committed offset in a partition
   * with a leader.
   */
  OptionalLong lagOf(String group) {
    Map<TopicPartition, Long> offsets = committed.getOrDefault(group, Map.of());
    ShareOffsets queue = queues.getOrDefault(group, ShareOffsets.NONE);
    return offsets.keySet().stream()
        .flatMapToLong(
            id -> unread.count(id, offsets).stream().map(count -> queue.unfinished(id, count)))
        .reduce(Long::sum);
  }

  private static Map<String, ShareOffsets> queues(Admin admin, List<String> names) {
    Outcomes<ShareOffsets> responses = ShareOffsets.readAsync(admin, names);
    Map<String, ShareOffsets> queues = new HashMap<>();
    for (String name : names) {
      try {
        queues.put(name, responses.await(name));
      } catch (ApiException e) {
        // A coordinator has gone meanwhile. The group's row has no lag.
      }
    }
    return queues;
  }

  private static Map<TopicPartition, Long> committed(
      ListConsumerGroupOffsetsResult responses, String group) {
    try {
      return new HashMap<>(
          GroupView.offsets(Blocking.await(responses.partitionsToOffsetAndMetadata(group))));
    } catch (RecordTooLargeException e) {
      // The coordinator has refused the offsets of all its groups in this round.
      throw e;
    } catch (ApiException e) {
      // The group or its coordinator has gone meanwhile. Its row has no lag.
      return new HashMap<>();
    }
  }
}
