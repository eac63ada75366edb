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
 * Lets another module store a further type of group (share groups) in {@code __consumer_offsets}.
 * Such groups have no committed offsets. Only {@link #tasks} and {@link #positions} contact other
 * nodes; the other methods are part of the state machine's pure decisions.
 */
public interface GroupExtension {
  /**
   * Returns the membership logic of the extension's groups, which replays their records and removes
   * members that time out.
   */
  Membership<?, ?, ?> membership();

  CoordinatorDecision<GroupsState, GroupTimer> decide(
      GroupStep step, GroupCommand.Extension command, long waiter, ClusterImage image);

  /**
   * Deletes a group of the extension's type, in response to DeleteGroups.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the group cannot be deleted
   */
  void deleteGroup(GroupStep step, String id, long waiter);

  void expired(GroupStep step, GroupTimer.Extension timer);

  void loaded(GroupStep step, ClusterImage image);

  void topicsDeleted(GroupStep step, Set<NamedTopic> topics);

  RemoteTasks<GroupsState, GroupCommand, ?> tasks();

  /**
   * Fetches, for each partition, the offset from which the lag of one of the extension's groups is
   * measured.
   */
  CompletableFuture<Map<TopicIdPartition, Long>> positions(Group group);
}
