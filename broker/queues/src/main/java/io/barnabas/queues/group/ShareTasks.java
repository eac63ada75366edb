package io.barnabas.queues.group;

import io.barnabas.groups.state.GroupsState;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * The pending share coordinator tasks of all share groups in one partition of {@code
 * __consumer_offsets}.
 *
 * @param lastStateEpoch the highest state epoch used so far. It outlives the groups, so that a late
 *     request for a deleted group cannot change a new group with the same ID
 * @param due the tasks to run; derived from the groups and not stored
 */
record ShareTasks(int lastStateEpoch, PSet<ShareTask> due) implements GroupsState.Extension {
  private static final ShareTasks NONE = new ShareTasks(0, HashTreePSet.empty());

  static ShareTasks of(GroupsState state) {
    return (ShareTasks) state.extension().orElse(NONE);
  }

  ShareTasks withLastStateEpoch(int stateEpoch) {
    return new ShareTasks(stateEpoch, due);
  }

  ShareTasks with(ShareTask task) {
    return task.changes().isEmpty() ? this : new ShareTasks(lastStateEpoch, due.plus(task));
  }

  ShareTasks without(ShareTask task) {
    return new ShareTasks(lastStateEpoch, due.minus(task));
  }
}
