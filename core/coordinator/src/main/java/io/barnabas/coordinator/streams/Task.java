package io.barnabas.coordinator.streams;

import java.util.Comparator;

/** The work on one partition of a subtopology's input topics, in one role. */
public record Task(Role role, String subtopology, int partition) implements Comparable<Task> {
  private static final Comparator<Task> ORDER =
      Comparator.comparing(Task::role)
          .thenComparing(Task::subtopology)
          .thenComparingInt(Task::partition);

  /** The two ways to have a task. */
  public enum Role {
    /** The member processes the task's records. */
    ACTIVE,
    /** The member only keeps a copy of the task's state. */
    STANDBY
  }

  /** The same work in a role. */
  public Task as(Role other) {
    return new Task(other, subtopology, partition);
  }

  @Override
  public int compareTo(Task other) {
    return ORDER.compare(this, other);
  }
}
