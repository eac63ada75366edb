package io.barnabas.coordinator.group;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.assignor.PartitionId;
import io.barnabas.coordinator.group.ClassicGroup.State;
import io.barnabas.coordinator.streams.Task;
import io.barnabas.metadata.ClusterImage;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Checks whether a member may commit or fetch offsets of its group. */
final class CommitChecks {
  /** The first version of OffsetCommit and OffsetFetch that knows of member epochs. */
  private static final int FIRST_WITH_EPOCHS = 9;

  private static final int FIRST_WITH_TOPIC_IDS = 10;

  private CommitChecks() {}

  /** The error of a commit for each partition, or NONE. */
  static Function<TopicIdPartition, Errors> of(Step step, GroupCommand.Commit command) {
    OffsetCommitRequestData request = command.request();
    int generation = request.generationIdOrMemberEpoch();
    Optional<Group> known = step.state().group(request.groupId());
    if (known.isEmpty()) {
      Errors missing =
          command.version() < FIRST_WITH_EPOCHS
              ? Errors.ILLEGAL_GENERATION
              : Errors.GROUP_ID_NOT_FOUND;
      return all(generation < 0 ? Errors.NONE : missing);
    }
    if (command.transaction().isPresent() && !namesMember(request)) {
      // Old producers do not know for which member they commit.
      return all(Errors.NONE);
    }
    return switch (known.get()) {
      case ClassicGroup group -> all(classic(step, group, command));
      case ConsumerGroup group -> consumer(group, command);
      case StreamsGroup group -> streams(group, command);
    };
  }

  private static boolean namesMember(OffsetCommitRequestData request) {
    return request.generationIdOrMemberEpoch() >= 0
        || !request.memberId().isEmpty()
        || request.groupInstanceId() != null;
  }

  /** The error if the topic was deleted while the commit waited to be decided, or NONE. */
  static Errors ofTopic(NamedTopic topic, int version, ClusterImage image) {
    Uuid now = image.topicIds().getOrDefault(topic.name(), Uuid.ZERO_UUID);
    if (!DeletedTopics.isOther(topic.id(), now)) {
      return Errors.NONE;
    }
    return version < FIRST_WITH_TOPIC_IDS
        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
        : Errors.UNKNOWN_TOPIC_ID;
  }

  private static Function<TopicIdPartition, Errors> all(Errors error) {
    return _ -> error;
  }

  private static Errors classic(Step step, ClassicGroup group, GroupCommand.Commit command) {
    OffsetCommitRequestData request = command.request();
    int generation = request.generationIdOrMemberEpoch();
    if (generation < 0 && group.is(State.EMPTY)) {
      // A consumer that assigns its partitions itself, or an administrator.
      return Errors.NONE;
    }
    if (!namesMember(request)) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    Errors wrong = group.check(request.memberId(), Optional.ofNullable(request.groupInstanceId()));
    if (wrong != Errors.NONE) {
      return wrong;
    } else if (generation != group.generation()) {
      return Errors.ILLEGAL_GENERATION;
    } else if (group.is(State.COMPLETING) && command.transaction().isEmpty()) {
      return Errors.REBALANCE_IN_PROGRESS;
    }
    group.member(request.memberId()).ifPresent(member -> step.heard(group, member));
    return Errors.NONE;
  }

  private static Function<TopicIdPartition, Errors> consumer(
      ConsumerGroup group, GroupCommand.Commit command) {
    OffsetCommitRequestData request = command.request();
    boolean knowsEpochs = command.version() >= FIRST_WITH_EPOCHS;
    int said = request.generationIdOrMemberEpoch();
    if (said < 0 && group.isVacant()) {
      return all(Errors.NONE);
    }
    Optional<ConsumerMember> known = group.member(request.memberId());
    if (known.isEmpty()) {
      return all(Errors.UNKNOWN_MEMBER_ID);
    }
    ConsumerMember member = known.get();
    Errors wrong =
        member.isClassic() || !knowsEpochs ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
    if (!member.isClassic() && !knowsEpochs && command.transaction().isEmpty()) {
      return all(Errors.UNSUPPORTED_VERSION);
    } else if (said > member.epoch()) {
      return all(wrong);
    } else if (said == member.epoch() && said == group.assignmentEpoch()) {
      return all(Errors.NONE);
    }
    // A classic member in its own generation need not lose all its partitions because it commits
    // one that it gave up. But in a transaction, REBALANCE_IN_PROGRESS is fatal for the producer.
    boolean mayRejoin =
        member.isClassic() && said == member.epoch() && command.transaction().isEmpty();
    Errors refusal = mayRejoin ? Errors.REBALANCE_IN_PROGRESS : wrong;
    Set<String> topics = group.topics();
    return partition -> mayCommit(topics, member, said, partition) ? Errors.NONE : refusal;
  }

  /**
   * Whether a member that has not reached the newest assignment may commit a partition. It may
   * commit a partition that it has had all the time. Other partitions of the group's topics may
   * belong to another member by now. That holds even if the member names its present epoch: it
   * stays in that epoch while it gives up partitions one after the other. Kafka takes such a
   * commit, which then overwrites the new owner's.
   *
   * @param topics that the group reads
   */
  private static boolean mayCommit(
      Set<String> topics, ConsumerMember member, int said, TopicIdPartition committed) {
    PartitionId partition = new PartitionId(committed.topicId(), committed.partition());
    Integer since = member.current().assigned().get(partition);
    if (since == null) {
      since = member.current().revoking().get(partition);
    }
    return since == null
        ? said == member.epoch() && !topics.contains(committed.topic())
        : since <= said;
  }

  /** As {@link #mayCommit}: a member may commit the inputs of a task that it has had since then. */
  private static Function<TopicIdPartition, Errors> streams(
      StreamsGroup group, GroupCommand.Commit command) {
    int said = command.request().generationIdOrMemberEpoch();
    boolean knowsEpochs = command.version() >= FIRST_WITH_EPOCHS;
    if (said < 0 && group.isVacant()) {
      return all(Errors.NONE);
    }
    Optional<StreamsMember> known = group.member(command.request().memberId());
    if (known.isEmpty()) {
      return all(Errors.UNKNOWN_MEMBER_ID);
    } else if (!knowsEpochs && command.transaction().isEmpty()) {
      return all(Errors.UNSUPPORTED_VERSION);
    }
    TaskAssignment current = known.get().current();
    Errors wrong = knowsEpochs ? Errors.STALE_MEMBER_EPOCH : Errors.ILLEGAL_GENERATION;
    return partition -> {
      String subtopology = group.readers().get(partition.topic());
      boolean isAllowed =
          subtopology == null
              ? said == current.epoch()
              : current
                  .since(new Task(Task.Role.ACTIVE, subtopology, partition.partition()))
                  .filter(since -> since <= said && said <= current.epoch())
                  .isPresent();
      return isAllowed ? Errors.NONE : wrong;
    };
  }

  /**
   * Checks the member that fetches offsets. Returns NONE if it is valid, or if the request names no
   * member.
   */
  static Errors ofFetch(GroupsState state, String id, Optional<String> memberId, int epoch) {
    if (memberId.isEmpty() && epoch < 0) {
      return Errors.NONE;
    }
    Optional<StreamsGroup> streams = state.streams(id);
    if (streams.isPresent()) {
      return memberId
          .flatMap(streams.get()::member)
          .map(member -> member.epoch() == epoch ? Errors.NONE : Errors.STALE_MEMBER_EPOCH)
          .orElse(Errors.UNKNOWN_MEMBER_ID);
    }
    Optional<ConsumerGroup> group = state.consumers(id);
    if (group.isEmpty()) {
      return Errors.NONE;
    }
    Optional<ConsumerMember> member = memberId.flatMap(group.get()::member);
    if (member.isEmpty()) {
      return Errors.UNKNOWN_MEMBER_ID;
    } else if (member.get().epoch() == epoch) {
      return Errors.NONE;
    }
    return member.get().isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
  }
}
