package io.barnabas.coordinator;

import java.util.Set;

/**
 * Work on other nodes that a coordinator's state requires, such as writing the markers of a
 * transaction. The due tasks are derived from the state, so a new leader continues them, and a task
 * ends when the state no longer requires it.
 *
 * @param <T> a task, as a value: equal tasks are the same work
 */
public interface RemoteTasks<S, C, T> {
  /** The default number of tasks that one partition runs at once. */
  int DEFAULT_MAX_RUNNING = 16;

  /**
   * Returns the tasks that a replicated state requires. This is called for each new state, so the
   * state should store the set, and return the same object while it is unchanged.
   */
  Set<T> dueTasks(S state);

  /**
   * Returns how many tasks of one partition may run at once. A task counts as running until the
   * command with its outcome has got its response.
   */
  default int maxRunning() {
    return DEFAULT_MAX_RUNNING;
  }

  /**
   * Executes a task on its own thread. It may block on other nodes, but must end by itself. A task
   * that is still due afterwards is executed again after a pause. The partition's previous leader
   * may still be executing the same task.
   *
   * @param leaderEpoch the leader epoch in which this node coordinates the partition
   * @return a command with the outcome, which is decided like a client's command and needs a
   *     response
   * @throws org.apache.kafka.common.errors.ApiException if the task fails and should be retried
   */
  C execute(T task, int leaderEpoch);

  /**
   * Returns an implementation that never has tasks, for a state machine that needs no work on other
   * nodes.
   */
  static <S, C> RemoteTasks<S, C, Void> none() {
    return new RemoteTasks<>() {
      @Override
      public Set<Void> dueTasks(S state) {
        return Set.of();
      }

      @Override
      public C execute(Void task, int leaderEpoch) {
        throw new IllegalStateException("there are no tasks");
      }
    };
  }
}
