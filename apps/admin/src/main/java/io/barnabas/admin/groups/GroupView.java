package io.barnabas.admin.groups;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * A group: its members, and its progress in the topics that it reads or has committed offsets for.
 *
 * @param lag the sum over the partitions with a committed offset and a leader
 * @param members by their ids
 * @param recordsWithoutCommit the records of the other partitions, which the lag leaves out
 */
public record GroupView(
    String group,
    GroupType type,
    GroupState state,
    String assignor,
    int coordinator,
    long lag,
    List<Member> members,
    long recordsWithoutCommit,
    List<Partition> partitions) {
  public record Member(
      String member,
      Optional<String> instance,
      String client,
      String host,
      Optional<Integer> epoch,
      List<TopicPartition> owns) {
    private static Member of(MemberDescription member) {
      // Kafka's brokers put a slash before the host.
      return new Member(
          member.consumerId(),
          member.groupInstanceId(),
          member.clientId(),
          member.host().replaceFirst("^/", ""),
          member.memberEpoch(),
          member.assignment().topicPartitions().stream().sorted(PartitionOffsets.ORDER).toList());
    }
  }

  /**
   * The progress of a group in a partition.
   *
   * @param end the high watermark; empty if no leader responds
   * @param lag see {@link UnreadRecords}; empty without a committed offset or an end
   * @param member the partition's owner
   */
  public record Partition(
      @Json.Inline TopicPartition id,
      OptionalLong committed,
      OptionalLong end,
      OptionalLong lag,
      Optional<String> member) {}

  /**
   * Asks the cluster for a group.
   *
   * @throws AdminException if there is no such group
   */
  public static GroupView read(Admin admin, NodeClient client, String name) {
    ConsumerGroupDescription group =
        GroupErrors.about(name, () -> GroupDescriptions.of(admin, name));
    List<Member> members =
        group.members().stream()
            .map(Member::of)
            .sorted(Comparator.comparing(Member::member))
            .toList();
    Map<TopicPartition, String> owners = new HashMap<>();
    members.forEach(member -> member.owns().forEach(id -> owners.put(id, member.member())));
    Map<TopicPartition, OffsetAndMetadata> answers = answers(admin, name);
    Map<TopicPartition, Long> committed = offsets(answers);
    SortedSet<TopicPartition> all = new TreeSet<>(PartitionOffsets.ORDER);
    // Some clients commit a negative offset. Kafka's client then reports the partition without one.
    all.addAll(answers.keySet());
    all.addAll(owners.keySet());
    UnreadRecords unread = UnreadRecords.read(admin, client, all, committed);
    all.addAll(unread.partitions());
    List<Partition> partitions = new ArrayList<>();
    long withoutCommit = 0;
    for (TopicPartition id : all) {
      OptionalLong count = PartitionOffsets.of(id, unread.counts());
      boolean hasCommit = committed.containsKey(id);
      withoutCommit += hasCommit ? 0 : count.orElse(0);
      partitions.add(
          new Partition(
              id,
              PartitionOffsets.of(id, committed),
              PartitionOffsets.of(id, unread.ends()),
              hasCommit ? count : OptionalLong.empty(),
              Optional.ofNullable(owners.get(id))));
    }
    return new GroupView(
        group.groupId(),
        group.type(),
        group.groupState(),
        group.partitionAssignor(),
        group.coordinator().id(),
        partitions.stream().mapToLong(each -> each.lag().orElse(0)).sum(),
        members,
        withoutCommit,
        partitions);
  }

  /** The committed offsets of a group; empty if there is no such group. */
  static Map<TopicPartition, Long> committed(Admin admin, String group) {
    return offsets(answers(admin, group));
  }

  private static Map<TopicPartition, OffsetAndMetadata> answers(Admin admin, String group) {
    return GroupErrors.await(
        group, admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
  }

  private static Map<TopicPartition, Long> offsets(Map<TopicPartition, OffsetAndMetadata> answers) {
    return answers.entrySet().stream()
        .filter(answer -> answer.getValue() != null)
        .collect(Collectors.toMap(Map.Entry::getKey, answer -> answer.getValue().offset()));
  }
}
