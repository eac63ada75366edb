package io.barnabas.queues.group;

import io.barnabas.groups.state.GroupsState;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * The tasks of a partition's share groups.
 *
 * @param lastStateEpoch the highest that any task has had. It outlasts the groups, so that a late
 *     request for a deleted group cannot change a new one with the same id
 * @param due derived from the groups; not in the records
 */
record ShareTasks(int lastStateEpoch, PSet<ShareTask> due) implements GroupsState.Extension {
  private static final ShareTasks NONE = new ShareTasks(0, HashTreePSet.empty());

  static ShareTasks of(GroupsState state) {
    return (ShareTasks) state.extension().orElse(NONE);
  }

  ShareTasks inEpoch(int stateEpoch) {
    return new ShareTasks(stateEpoch, due);
  }

  ShareTasks with(ShareTask task) {
    return task.changes().isEmpty() ? this : new ShareTasks(lastStateEpoch, due.plus(task));
  }

  ShareTasks without(ShareTask task) {
    return new ShareTasks(lastStateEpoch, due.minus(task));
  }
}
