package io.barnabas.groups.offset;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.consumer.ConsumerGroup;
import io.barnabas.groups.consumer.ConsumerMember;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/**
 * Detects offset commits that were meant for a deleted topic. A consumer commits before it revokes
 * a partition, and identifies the topic by name. If the topic was recreated, the offset would be
 * stored for the new topic, in which it is meaningless.
 */
final class DeletedCommits {
  private final CurrentAssignment<PartitionId> current;
  private final Map<Uuid, String> names;

  /**
   * For each partition number, the IDs of the deleted topics in which the member still holds that
   * partition.
   */
  private final Map<Integer, Set<Uuid>> deleted = new HashMap<>();

  /**
   * The names of the group's subscribed topics. It is filled only if the member holds a partition
   * of a deleted topic.
   */
  private Set<String> read = Set.of();

  /**
   * The partitions that were assigned to any member no later than the committing member's epoch,
   * and so cannot belong to a topic recreated since.
   */
  private final Set<PartitionId> longHeld = new HashSet<>();

  private DeletedCommits(
      ConsumerGroup group, ConsumerMember member, Map<Uuid, String> names, ClusterImage image) {
    current = member.current();
    this.names = names;
    collectDeletedTopics(current.assigned().keySet(), image);
    collectDeletedTopics(current.revoking().keySet(), image);
    if (!deleted.isEmpty()) {
      read = group.topics();
      for (ConsumerMember each : group.members().values()) {
        each.current()
            .assigned()
            .forEach((partition, since) -> {
              if (since <= member.epoch()) {
                longHeld.add(partition);
              }
            });
      }
    }
  }

  private void collectDeletedTopics(Set<PartitionId> held, ClusterImage image) {
    for (PartitionId partition : held) {
      if (image.topicById(partition.topic()).isEmpty()) {
        deleted.computeIfAbsent(partition.number(), _ -> new HashSet<>()).add(partition.topic());
      }
    }
  }

  /**
   * Returns a predicate that is true for the partitions of a commit request whose offsets were
   * meant for a deleted topic.
   */
  static Predicate<TopicIdPartition> staleCommitFilter(
      OffsetCommitRequestData request, GroupsState state, ClusterImage image) {
    Optional<ConsumerGroup> group = state.group(request.groupId(), ConsumerGroup.class);
    Optional<ConsumerMember> member =
        group
            .flatMap(known -> known.member(request.memberId()))
            .filter(known -> request.generationIdOrMemberEpoch() <= known.epoch());
    return member.isEmpty() || holdsAllCommittedPartitions(member.get().current(), request)
        ? _ -> false
        : new DeletedCommits(group.get(), member.get(), state.heldNames(), image)::matches;
  }

  /**
   * Returns whether the member holds every partition in its commit request, which is the usual
   * case.
   */
  private static boolean holdsAllCommittedPartitions(
      CurrentAssignment<PartitionId> current, OffsetCommitRequestData request) {
    return request.topics().stream()
        .allMatch(topic ->
            topic.partitions().stream()
                .allMatch(each -> has(current, topic.topicId(), each.partitionIndex())));
  }

  private static boolean has(CurrentAssignment<PartitionId> current, Uuid topic, int number) {
    return current.holds(new PartitionId(topic, number));
  }

  private boolean matches(TopicIdPartition committed) {
    return !has(current, committed.topicId(), committed.partition())
        && deleted.getOrDefault(committed.partition(), Set.of()).stream()
            .anyMatch(topic -> mayHaveHadNameOf(topic, committed));
  }

  /**
   * Returns whether the deleted topic with this ID may have had the name of the committed
   * partition's topic. A coordinator that took over after the deletion has only the ID, and then
   * assumes so for any topic that is new to the group. That is the safe side: a dropped offset
   * causes reprocessing, but a wrongly kept one skips records.
   */
  private boolean mayHaveHadNameOf(Uuid topic, TopicIdPartition committed) {
    String known = names.get(topic);
    return known == null
        ? read.contains(committed.topic())
            && !longHeld.contains(new PartitionId(committed.topicId(), committed.partition()))
        : known.equals(committed.topic());
  }
}
