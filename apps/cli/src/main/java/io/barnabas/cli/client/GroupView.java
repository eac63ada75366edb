package io.barnabas.cli.client;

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
import org.apache.kafka.common.TopicPartition;

/**
 * A group: its members, and its progress in each partition of the topics that it reads or has
 * committed.
 *
 * @param members by their ids
 * @param rows by topic and partition
 */
record GroupView(ConsumerGroupDescription group, List<MemberDescription> members, List<Row> rows) {

  /**
   * The progress of a group in a partition.
   *
   * @param committed the next offset that it reads; empty when it has not committed
   * @param end behind the last record; empty when no leader answers
   * @param unread see {@link UnreadRecords}; empty when no leader answers
   * @param owner the member that reads the partition now
   */
  record Row(
      TopicPartition id,
      OptionalLong committed,
      OptionalLong end,
      OptionalLong unread,
      Optional<MemberDescription> owner) {

    /** The unread records behind the committed offset. */
    OptionalLong lag() {
      return committed.isPresent() ? unread : OptionalLong.empty();
    }
  }

  /**
   * Asks the cluster for a group.
   *
   * @throws io.barnabas.admin.AdminException if there is no such group
   */
  static GroupView read(Admin admin, NodeClient client, String name) {
    ConsumerGroupDescription group =
        GroupErrors.about(name, () -> GroupDescriptions.of(admin, name));
    Map<TopicPartition, OffsetAndMetadata> answers = answers(admin, name);
    Map<TopicPartition, Long> committed = offsets(answers);
    Map<TopicPartition, MemberDescription> owners = new HashMap<>();
    for (MemberDescription member : group.members()) {
      member.assignment().topicPartitions().forEach(id -> owners.put(id, member));
    }
    SortedSet<TopicPartition> all = new TreeSet<>(PartitionOffsets.ORDER);
    // Some clients commit a negative offset. Kafka's client then reports the partition without an
    // offset.
    all.addAll(answers.keySet());
    all.addAll(owners.keySet());
    UnreadRecords unread = UnreadRecords.read(admin, client, all, committed);
    all.addAll(unread.partitions());
    List<Row> rows = new ArrayList<>();
    for (TopicPartition id : all) {
      rows.add(
          new Row(
              id,
              PartitionOffsets.of(id, committed),
              PartitionOffsets.of(id, unread.ends()),
              PartitionOffsets.of(id, unread.counts()),
              Optional.ofNullable(owners.get(id))));
    }
    List<MemberDescription> members =
        group.members().stream()
            .sorted(Comparator.comparing(MemberDescription::consumerId))
            .toList();
    return new GroupView(group, members, rows);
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

  /**
   * The number of unread offsets, in all partitions that have a committed offset and a known end.
   */
  long lag() {
    return rows.stream().map(Row::lag).mapToLong(lag -> lag.orElse(0)).sum();
  }

  /** The records in partitions without a committed offset, which {@link #lag} leaves out. */
  long uncommitted() {
    return rows.stream()
        .filter(row -> row.committed().isEmpty())
        .mapToLong(row -> row.unread().orElse(0))
        .sum();
  }
}
