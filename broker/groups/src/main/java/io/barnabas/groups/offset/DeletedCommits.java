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
 * Recognises commits that say how far a member read a topic that is deleted. A consumer commits
 * before it gives a partition up, and names the topic that has the name now, in which the offset
 * means nothing.
 */
final class DeletedCommits {
  private final CurrentAssignment<PartitionId> current;
  private final Map<Uuid, String> names;

  /** By partition number: the ids of the deleted topics in which the member has that partition. */
  private final Map<Integer, Set<Uuid>> deleted = new HashMap<>();

  /** The names of the topics that the group reads. Empty if none of its topics is deleted. */
  private Set<String> read = Set.of();

  /**
   * The partitions that members have had since this member's epoch. They belong to no newer topic.
   */
  private final Set<PartitionId> longHeld = new HashSet<>();

  private DeletedCommits(
      ConsumerGroup group, ConsumerMember member, Map<Uuid, String> names, ClusterImage image) {
    current = member.current();
    this.names = names;
    note(current.assigned().keySet(), image);
    note(current.revoking().keySet(), image);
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

  private void note(Set<PartitionId> held, ClusterImage image) {
    for (PartitionId partition : held) {
      if (image.topicById(partition.topic()).isEmpty()) {
        deleted.computeIfAbsent(partition.number(), _ -> new HashSet<>()).add(partition.topic());
      }
    }
  }

  /** Finds the partitions of a request whose offsets belong to deleted topics. */
  static Predicate<TopicIdPartition> in(
      OffsetCommitRequestData request, GroupsState state, ClusterImage image) {
    Optional<ConsumerGroup> group = state.group(request.groupId(), ConsumerGroup.class);
    Optional<ConsumerMember> member =
        group
            .flatMap(known -> known.member(request.memberId()))
            .filter(known -> request.generationIdOrMemberEpoch() <= known.epoch());
    return member.isEmpty() || hasAll(member.get().current(), request)
        ? _ -> false
        : new DeletedCommits(group.get(), member.get(), state.heldNames(), image)::matches;
  }

  /** Most members commit only partitions that they have. */
  private static boolean hasAll(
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
   * A coordinator that took over after the deletion knows only the topic's id. Then the name may be
   * that of any topic that is new to the group. A dropped offset only has records read again, but
   * an offset that is kept wrongly has records skipped.
   */
  private boolean mayHaveHadNameOf(Uuid topic, TopicIdPartition committed) {
    String known = names.get(topic);
    return known == null
        ? read.contains(committed.topic())
            && !longHeld.contains(new PartitionId(committed.topicId(), committed.partition()))
        : known.equals(committed.topic());
  }
}
