package io.barnabas.groups.machine;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.groups.epoch.Membership;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * A further type of group, which another module stores in {@code __consumer_offsets}. Its groups
 * take no committed offsets. Only {@link #tasks} and {@link #positions} reach other nodes; all else
 * is part of the machine's pure decisions.
 */
public interface GroupExtension {
  /** Replays the groups' records, and removes the members that time out. */
  Membership<?, ?, ?> membership();

  CoordinatorDecision<GroupsState, GroupTimer> decide(
      GroupStep step, GroupCommand.Extension command, long waiter, ClusterImage image);

  /**
   * Deletes one of its groups.
   *
   * @throws org.apache.kafka.common.errors.ApiException to refuse that
   */
  void deleteGroup(GroupStep step, String id, long waiter);

  void expired(GroupStep step, GroupTimer.Extension timer);

  void loaded(GroupStep step, ClusterImage image);

  void topicsDeleted(GroupStep step, Set<NamedTopic> topics);

  RemoteTasks<GroupsState, GroupCommand, ?> tasks();

  /** The offsets from which the lag of one of its groups counts. */
  CompletableFuture<Map<TopicIdPartition, Long>> positions(Group group);
}
