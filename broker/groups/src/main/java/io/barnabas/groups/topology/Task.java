package io.barnabas.groups.topology;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The work on one partition of a subtopology's input topics, in one role. */
public record Task(Role role, String subtopology, int partition) implements Comparable<Task> {
  private static final Comparator<Task> ORDER =
      Comparator.comparing(Task::role)
          .thenComparing(Task::subtopology)
          .thenComparingInt(Task::partition);

  public enum Role {
    /** The member processes the task's records. */
    ACTIVE,
    /** The member only keeps a copy of the task's state. */
    STANDBY;

    /** The epoch that an assignment notes for a task. Only active tasks commit, and need one. */
    public int noted(int epoch) {
      return this == ACTIVE ? epoch : 0;
    }
  }

  public static SortedMap<String, List<Integer>> bySubtopology(Collection<Task> tasks, Role role) {
    SortedMap<String, List<Integer>> numbers = new TreeMap<>();
    for (Task task : tasks) {
      if (task.role() == role) {
        numbers.computeIfAbsent(task.subtopology(), _ -> new ArrayList<>()).add(task.partition());
      }
    }
    return numbers;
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
