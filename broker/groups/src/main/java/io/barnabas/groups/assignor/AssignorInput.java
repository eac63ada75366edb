package io.barnabas.groups.assignor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * The input of an assignor: a consumer group's members and the topics that they subscribe to.
 *
 * @param members the members by member ID
 * @param partitions the number of partitions of each subscribed topic, by topic ID
 */
public record AssignorInput(
    SortedMap<String, Member> members, SortedMap<Uuid, Integer> partitions) {
  /**
   * A group member as an assignor's input.
   *
   * @param instanceId the group instance ID, if the member is static
   * @param topics the IDs of the existing topics that the member subscribes to
   * @param before the member's previous target assignment
   */
  public record Member(
      Optional<String> instanceId, SortedSet<Uuid> topics, NavigableSet<PartitionId> before) {}

  /** Whether all members have subscribed to the same topics. */
  boolean isHomogeneous() {
    return members.values().stream().map(Member::topics).distinct().count() <= 1;
  }

  Map<String, NavigableSet<PartitionId>> emptyAssignments() {
    Map<String, NavigableSet<PartitionId>> shares = new TreeMap<>();
    members.keySet().forEach(id -> shares.put(id, new TreeSet<>()));
    return shares;
  }

  /** Returns all partitions of the subscribed topics, sorted by topic ID and partition number. */
  List<PartitionId> allPartitions() {
    List<PartitionId> all = new ArrayList<>();
    partitions.forEach((topic, count) -> {
      for (int i = 0; i < count; i++) {
        all.add(new PartitionId(topic, i));
      }
    });
    return all;
  }

  boolean isAssignable(Member member, PartitionId partition) {
    Integer count = partitions.get(partition.topic());
    return count != null
        && partition.number() < count
        && member.topics().contains(partition.topic());
  }
}
