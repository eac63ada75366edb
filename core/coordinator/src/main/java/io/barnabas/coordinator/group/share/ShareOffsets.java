package io.barnabas.coordinator.group.share;

import io.barnabas.coordinator.assignor.PartitionId;
import io.barnabas.coordinator.group.history.Trigger;
import io.barnabas.coordinator.group.state.GroupCommand;
import io.barnabas.coordinator.group.state.GroupStep;
import io.barnabas.coordinator.group.state.ShareTask;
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
public final class ShareOffsets {
  private ShareOffsets() {}

  /** Creates the group if it does not exist. Topics that were deleted meanwhile are skipped. */
  public static void reset(
      GroupStep step, GroupCommand.ResetShareOffsets command, ClusterImage image, long waiter) {
    ShareGroup before = vacant(ShareMembership.find(step.state(), command.group(), true));
    ShareGroup group = before.inEpoch(before.epoch() + 1).assigned(before.epoch() + 1, 0);
    step.write(group, ShareGroupRecords.FORMAT.epoch(group));
    step.write(group, ShareGroupRecords.FORMAT.targetEpoch(group));
    int epoch = SharePartitions.nextStateEpoch(step, group);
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
        .offsetsChanged(Trigger.of(GroupCause.START_OFFSETS_RESET, command.client().name()), moved);
    SharePartitions.storeAndAwait(step, before, group, waiter);
  }

  public static void delete(
      GroupStep step, GroupCommand.DeleteShareOffsets command, ClusterImage image, long waiter) {
    ShareGroup before = vacant(ShareMembership.find(step.state(), command.group(), false));
    int epoch = SharePartitions.nextStateEpoch(step, before);
    ShareGroup group = before;
    for (TopicImage topic :
        command.topics().stream().flatMap(id -> image.topicById(id).stream()).toList()) {
      group =
          group.withTopic(
              group
                  .topic(topic)
                  .deleting(epoch)
                  .withFirstPartitionCount(topic.partitions().size()));
    }
    SharePartitions.recordLoss(
        step,
        before,
        command.topics(),
        Trigger.of(GroupCause.OFFSETS_DELETED, command.client().name()));
    SharePartitions.storeAndAwait(step, before, group, waiter);
  }

  /** Deletes the state of all share partitions, and then the group. */
  public static void deleteGroup(GroupStep step, String id, long waiter) {
    ShareGroup before = vacant(ShareReads.group(step.state(), id));
    int epoch = SharePartitions.nextStateEpoch(step, before);
    ShareGroup group = before.deleting(true);
    if (!before.isDeleting()) {
      for (ShareTopic topic : before.topics().values()) {
        group = group.withTopic(topic.deleting(epoch));
      }
    }
    SharePartitions.storeAndAwait(step, before, group, waiter);
  }

  private static ShareGroup vacant(ShareGroup group) {
    if (!group.isVacant()) {
      throw Errors.NON_EMPTY_GROUP.exception();
    }
    return group;
  }
}
