package io.barnabas.queues.group;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.groups.epoch.Membership;
import io.barnabas.groups.machine.GroupExtension;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/** Adds share groups to the group coordinator's state machine. It has no state of its own. */
public final class ShareGroupExtension implements GroupExtension {
  private final ShareMembership members;
  private final ShareHeartbeats heartbeats;
  private final ShareStateStore store;
  private final ShareStateTasks tasks;

  public ShareGroupExtension(World world, NodeSettings settings, ShareStateStore store) {
    this(world, (image, group) -> ShareLimits.of(settings, image, group), store);
  }

  ShareGroupExtension(World world, ShareLimits.Lookup limits, ShareStateStore store) {
    this.store = store;
    members = new ShareMembership(limits);
    heartbeats = new ShareHeartbeats(limits, members);
    tasks = new ShareStateTasks(world, store);
  }

  @Override
  public Membership<?, ?, ?> membership() {
    return members;
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> decide(
      GroupStep step, GroupCommand.Extension command, long waiter, ClusterImage image) {
    return switch ((ShareCommand) command) {
      case ShareCommand.Heartbeat beat ->
          step.decideHeartbeat(
              waiter, () -> heartbeats.decide(step, beat, image), ShareHeartbeats::refusal);
      case ShareCommand.ResetOffsets reset ->
          step.decideChange(waiter, () -> ShareOffsets.reset(step, reset, image, waiter));
      case ShareCommand.DeleteOffsets delete ->
          step.decideChange(waiter, () -> ShareOffsets.delete(step, delete, image, waiter));
      case ShareCommand.StateChanged outcome -> {
        members.stateChanged(step, outcome);
        step.respond(waiter, Errors.NONE);
        yield step.decision();
      }
    };
  }

  @Override
  public void deleteGroup(GroupStep step, String id, long waiter) {
    ShareOffsets.deleteGroup(step, id, waiter);
  }

  @Override
  public void expired(GroupStep step, GroupTimer.Extension timer) {
    switch ((ShareTimer) timer) {
      case ShareTimer.Wait wait -> SharePartitionChanges.waitTimedOut(step, wait);
      case ShareTimer.DropTopics drop -> SharePartitionChanges.dropTopics(step, drop);
    }
  }

  @Override
  public void loaded(GroupStep step, ClusterImage image) {
    SharePartitionChanges.loaded(step, image);
  }

  @Override
  public void topicsDeleted(GroupStep step, Set<NamedTopic> topics) {
    SharePartitionChanges.topicsDeleted(step, topics::contains);
  }

  @Override
  public RemoteTasks<GroupsState, GroupCommand, ?> tasks() {
    return tasks;
  }

  @Override
  public CompletableFuture<Map<TopicIdPartition, Long>> positions(Group group) {
    return SharePositions.read(store, group.id(), ((ShareGroup) group).initializedPartitions())
        .thenApply(SharePositions::knownPositions);
  }
}
