package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;

/**
 * Resets and deletes the offsets of share groups without members, and deletes such groups. The
 * response waits for the share coordinator. A refusal is an {@link
 * org.apache.kafka.common.errors.ApiException}.
 */
final class ShareOffsets {
  private ShareOffsets() {}

  /**
   * Starts to reset the start offsets of an empty share group, creating the group if necessary.
   * Topics that were deleted meanwhile are skipped.
   */
  static void reset(
      GroupStep step, ShareCommand.ResetOffsets command, ClusterImage image, long waiter) {
    ShareGroup before = requireNoMembers(ShareMembership.find(step.state(), command.group(), true));
    ShareGroup group =
        before.withEpoch(before.epoch() + 1).withAssignmentEpoch(before.epoch() + 1, 0);
    step.write(group, ShareGroupRecords.FORMAT.groupEpochRecord(group));
    step.write(group, ShareGroupRecords.FORMAT.assignmentEpochRecord(group));
    int epoch = SharePartitionChanges.nextStateEpoch(step, group);
    List<GroupEvent.Offset> moved = new ArrayList<>();
    for (Map.Entry<PartitionId, Long> each : command.startOffsets().entrySet()) {
      Optional<ShareTopic> topic = image.topicById(each.getKey().topic()).map(group::topic);
      if (topic.isPresent()) {
        int number = each.getKey().number();
        long offset = each.getValue();
        group =
            group.withTopic(
                topic.get().withPending(number, new ShareTask.Initialize(epoch, offset)));
        moved.add(
            new GroupEvent.Offset(
                topic.get().name(), number, OptionalLong.empty(), OptionalLong.of(offset)));
      }
    }
    step.history(group.id())
        .offsetsChanged(
            GroupTrigger.of(GroupCause.START_OFFSETS_RESET, command.client().name()), moved);
    SharePartitionChanges.storeAndAwait(step, before, group, waiter);
  }

  static void delete(
      GroupStep step, ShareCommand.DeleteOffsets command, ClusterImage image, long waiter) {
    ShareGroup before =
        requireNoMembers(ShareMembership.find(step.state(), command.group(), false));
    int epoch = SharePartitionChanges.nextStateEpoch(step, before);
    ShareGroup group = before;
    for (TopicImage topic :
        command.topics().stream().flatMap(id -> image.topicById(id).stream()).toList()) {
      group =
          group.withTopic(
              group
                  .topic(topic)
                  .withAllPendingDeletion(epoch)
                  .withFirstPartitionCount(topic.partitions().size()));
    }
    SharePartitionChanges.recordLoss(
        step,
        before,
        command.topics(),
        GroupTrigger.of(GroupCause.OFFSETS_DELETED, command.client().name()));
    SharePartitionChanges.storeAndAwait(step, before, group, waiter);
  }

  /** Deletes the state of all share partitions, and then the group. */
  static void deleteGroup(GroupStep step, String id, long waiter) {
    ShareGroup before = requireNoMembers(ShareReads.group(step.state(), id));
    int epoch = SharePartitionChanges.nextStateEpoch(step, before);
    ShareGroup group = before.withDeleting(true);
    if (!before.isDeleting()) {
      for (ShareTopic topic : before.topics().values()) {
        group = group.withTopic(topic.withAllPendingDeletion(epoch));
      }
    }
    SharePartitionChanges.storeAndAwait(step, before, group, waiter);
  }

  private static ShareGroup requireNoMembers(ShareGroup group) {
    if (!group.hasNoMembers()) {
      throw Errors.NON_EMPTY_GROUP.exception();
    }
    return group;
  }
}
