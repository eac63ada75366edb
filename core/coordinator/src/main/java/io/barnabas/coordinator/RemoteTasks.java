package io.barnabas.coordinator;

import java.util.Set;

/**
 * Work on other nodes that a state asks for, such as to write the markers of a transaction. The
 * state says which tasks are due. So a new leader goes on with them by itself, and a task ends when
 * the state no longer asks for it.
 *
 * @param <T> a task, as a value: equal ones are the same work
 */
public interface RemoteTasks<S, C, T> {
  /** The value of {@link #maxRunning} unless a state machine has another. */
  int DEFAULT_MAX_RUNNING = 16;

  /**
   * The tasks that are due in a replicated state. As each new state is asked, it should keep this
   * set, and return the same one while nothing changes.
   */
  Set<T> due(S state);

  /** How many tasks of one partition run at once, up to the responses to their outcomes. */
  default int maxRunning() {
    return DEFAULT_MAX_RUNNING;
  }

  /**
   * Carries out a task, on a thread of its own. May wait for other nodes, and must end by itself. A
   * task that is still due afterwards is carried out again after a pause. The leader before this
   * one may still be at work on the same task.
   *
   * @param leaderEpoch the epoch in which this node coordinates the partition
   * @return the outcome. It is decided like a client's command, and needs a response
   * @throws org.apache.kafka.common.errors.ApiException if it fails for now
   */
  C carryOut(T task, int leaderEpoch);

  /** For a state machine without such work. */
  static <S, C> RemoteTasks<S, C, Void> none() {
    return new RemoteTasks<>() {
      @Override
      public Set<Void> due(S state) {
        return Set.of();
      }

      @Override
      public C carryOut(Void task, int leaderEpoch) {
        throw new IllegalStateException("there are no tasks");
      }
    };
  }
}
