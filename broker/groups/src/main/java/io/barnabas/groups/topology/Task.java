package io.barnabas.groups.topology;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A Kafka Streams task: one partition number of a subtopology's input topics, in the active or the
 * standby role.
 */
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

    /**
     * Returns the assignment epoch to store for a task in this role: the given epoch for an active
     * task, and 0 for a standby task, which never commits.
     */
    public int epochToStore(int epoch) {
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

  /** Returns the same subtopology and partition with the given role. */
  public Task withRole(Role other) {
    return new Task(other, subtopology, partition);
  }

  @Override
  public int compareTo(Task other) {
    return ORDER.compare(this, other);
  }
}
