package io.barnabas.groups.offset;

import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/**
 * Records offset resets in a group's history. Consumers that assign their own partitions also
 * commit as non-members, so such a commit counts as a reset only if it comes from an admin client
 * or moves an offset back. The first non-member commit after a group had members could be either,
 * and gets a separate cause.
 */
final class OffsetResets {
  /**
   * Backward commits within this time of a recorded reset add no new event, so that two consumers
   * that overwrite each other's offsets do not flood the history.
   */
  private static final long REPEAT_MS = 60_000;

  private OffsetResets() {}

  /**
   * Adds a non-member's commit to the group's history if it may be a reset.
   *
   * @param before the state before the commit was applied
   * @return whether the commit moved an offset back, or was recorded for another reason
   */
  static boolean recordIfReset(
      GroupStep step, GroupsState before, OffsetCommitRequestData request, GroupCommand.Client by) {
    String id = request.groupId();
    List<GroupEvent.Offset> moved = changedOffsets(before, step.state(), request);
    if (moved.isEmpty()) {
      return false;
    }
    Optional<GroupCause> cause =
        by.isAdmin() ? Optional.of(GroupCause.OFFSETS_RESET) : cause(step, id, moved);
    cause.ifPresent(it -> step.history(id).offsetsChanged(GroupTrigger.of(it, by.name()), moved));
    return cause.isPresent() || goesBack(moved);
  }

  private static boolean goesBack(List<GroupEvent.Offset> moved) {
    return moved.stream().anyMatch(it -> it.after().orElse(0) < it.before().orElse(0));
  }

  private static Optional<GroupCause> cause(
      GroupStep step, String id, List<GroupEvent.Offset> moved) {
    boolean goesBack = goesBack(moved);
    Group group = step.state().groups().get(id);
    if (!goesBack && (group == null || group.protocolTypeName().isEmpty())) {
      return Optional.empty();
    }
    Predicate<GroupEvent> isRepeated =
        last ->
            switch (last.cause()) {
              case OFFSETS_RESET -> !goesBack || step.nowMs() - last.timeMs() < REPEAT_MS;
              case NON_MEMBER_COMMITTED -> !goesBack;
              default -> false;
            };
    return step.state().histories().of(id).newest().filter(isRepeated).isPresent()
        ? Optional.empty()
        : Optional.of(goesBack ? GroupCause.OFFSETS_RESET : GroupCause.NON_MEMBER_COMMITTED);
  }

  private static List<GroupEvent.Offset> changedOffsets(
      GroupsState before, GroupsState after, OffsetCommitRequestData request) {
    List<GroupEvent.Offset> moved = new ArrayList<>();
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        TopicPartition partition = new TopicPartition(topic.name(), each.partitionIndex());
        OptionalLong was = offset(before, request.groupId(), partition);
        OptionalLong is = offset(after, request.groupId(), partition);
        if (!was.equals(is)) {
          moved.add(new GroupEvent.Offset(topic.name(), each.partitionIndex(), was, is));
        }
      }
    }
    return moved;
  }

  /**
   * Builds the history entry for an offset that is about to be deleted, with its current value and
   * no new one.
   */
  static GroupEvent.Offset deletionEntry(
      GroupsState state, String group, TopicPartition partition) {
    return new GroupEvent.Offset(
        partition.topic(),
        partition.partition(),
        offset(state, group, partition),
        OptionalLong.empty());
  }

  private static OptionalLong offset(GroupsState state, String group, TopicPartition partition) {
    Optional<CommittedOffset> found = state.offsets().find(group, partition);
    return found.isPresent() ? OptionalLong.of(found.get().offset()) : OptionalLong.empty();
  }
}
