package io.barnabas.groups.topology;

import io.barnabas.groups.topology.Task.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Shares tasks out among the members of a streams group: Kafka's {@code sticky} assignor. The
 * members' numbers of active tasks differ by one at most. Within that, a task stays where it is, or
 * goes to a process that has a copy of its state. No process has a task twice. The result depends
 * only on the arguments. For one assignment and one thread.
 */
public final class TaskAssignor {
  /**
   * A streams group member, which is one thread of the application, as input to the task assignor.
   *
   * @param process the ID of its process, whose threads share their state on disk
   * @param before its tasks in the previous target assignment
   */
  public record Member(String id, String process, Set<Task> before) {}

  private static final class Share {
    final Member member;

    /**
     * The member's index within its process. It breaks ties, so that tasks spread over the
     * processes.
     */
    final int rank;

    final SortedSet<Task> tasks = new TreeSet<>();

    Share(Member member, int rank) {
      this.member = member;
      this.rank = rank;
    }
  }

  private static final Comparator<Share> LEAST_FIRST =
      Comparator.<Share>comparingInt(share -> share.tasks.size())
          .thenComparingInt(share -> share.rank)
          .thenComparing(share -> share.member.id());

  private final List<Share> all = new ArrayList<>();
  private final Map<String, NavigableSet<Share>> byProcess = new HashMap<>();

  /** The least loaded member of each process, least loaded first. */
  private final NavigableSet<Share> smallest = new TreeSet<>(LEAST_FIRST);

  private final Map<Task, List<Share>> hadBefore = new HashMap<>();

  /** The processes that have been assigned each task in any role, keyed by the active task. */
  private final Map<Task, Set<String>> processes = new HashMap<>();

  private TaskAssignor(List<Member> members) {
    for (Member member : members) {
      NavigableSet<Share> ofProcess =
          byProcess.computeIfAbsent(member.process(), _ -> new TreeSet<>(LEAST_FIRST));
      Share share = new Share(member, ofProcess.size());
      all.add(share);
      ofProcess.add(share);
      member.before().forEach(task -> previousOwners(task).add(share));
    }
    byProcess.values().forEach(ofProcess -> smallest.add(ofProcess.first()));
  }

  /**
   * Assigns active and standby tasks, and returns them by member ID.
   *
   * @param standbys the number of standby replicas of each stateful task, as far as there are
   *     enough processes
   */
  public static SortedMap<String, SortedSet<Task>> assign(
      List<Member> members, List<TopicPlan.Tasks> work, int standbys) {
    TaskAssignor assignor = new TaskAssignor(members);
    if (!members.isEmpty()) {
      assignor.assignActive(tasks(work));
      assignor.assignStandby(
          tasks(work.stream().filter(TopicPlan.Tasks::isStateful).toList()),
          Math.min(standbys, assignor.byProcess.size() - 1));
    }
    SortedMap<String, SortedSet<Task>> shares = new TreeMap<>();
    assignor.all.forEach(share -> shares.put(share.member.id(), share.tasks));
    return shares;
  }

  private static List<Task> tasks(List<TopicPlan.Tasks> work) {
    List<Task> tasks = new ArrayList<>();
    for (TopicPlan.Tasks each : work) {
      for (int partition = 0; partition < each.count(); partition++) {
        tasks.add(new Task(Role.ACTIVE, each.subtopology(), partition));
      }
    }
    return tasks;
  }

  private List<Share> previousOwners(Task task) {
    return hadBefore.computeIfAbsent(task, _ -> new ArrayList<>());
  }

  private void assignActive(List<Task> tasks) {
    Capacity capacity = new Capacity(tasks.size(), all.size());
    Set<Task> left = new LinkedHashSet<>(tasks);
    // Iterates by partition number, so that a member that loses tasks keeps some of each
    // subtopology.
    for (Task task : byPartition(tasks)) {
      if (assignIfCapacity(capacity, task, previousOwners(task))) {
        left.remove(task);
      }
    }
    left.removeIf(task -> assignIfCapacity(capacity, task, membersWithStateOf(task)));
    // The rest is assigned in subtopology order, so that each subtopology is spread over the
    // members.
    left.forEach(task -> assignTo(task, smallest.first()));
  }

  private static List<Task> byPartition(List<Task> tasks) {
    return tasks.stream().sorted(Comparator.comparingInt(Task::partition)).toList();
  }

  /**
   * Returns the members that have local state for a task: those that held it before, followed by
   * the least loaded member in each of their processes.
   */
  private List<Share> membersWithStateOf(Task task) {
    List<Share> found = new ArrayList<>(previousOwners(task.withRole(Role.STANDBY)));
    found.addAll(previousOwners(task.withRole(Role.ACTIVE)));
    for (Share share : List.copyOf(found)) {
      found.add(ofProcess(share).first());
    }
    return found;
  }

  private void assignStandby(List<Task> stateful, int copies) {
    int active = all.stream().mapToInt(share -> share.tasks.size()).sum();
    int most = Math.ceilDiv(active + stateful.size() * copies, all.size());
    for (Task task : byPartition(stateful)) {
      for (Share share : membersWithStateOf(task)) {
        if (processesAssigned(task).size() <= copies
            && share.tasks.size() < most
            && isAbsentFromProcess(task, share)) {
          assignTo(task.withRole(Role.STANDBY), share);
        }
      }
    }
    for (Task task : stateful) {
      while (processesAssigned(task).size() <= copies) {
        Optional<Share> least =
            smallest.stream().filter(share -> isAbsentFromProcess(task, share)).findFirst();
        assignTo(task.withRole(Role.STANDBY), least.orElseThrow());
      }
    }
  }

  private Set<String> processesAssigned(Task task) {
    return processes.computeIfAbsent(task.withRole(Role.ACTIVE), _ -> new HashSet<>());
  }

  private boolean isAbsentFromProcess(Task task, Share share) {
    return !processesAssigned(task).contains(share.member.process());
  }

  /**
   * Assigns a task to the first candidate that has capacity left, and returns whether there was
   * one.
   */
  private boolean assignIfCapacity(Capacity capacity, Task task, List<Share> candidates) {
    for (Share share : candidates) {
      if (capacity.tryReserve(share.tasks.size())) {
        assignTo(task, share);
        return true;
      }
    }
    return false;
  }

  private void assignTo(Task task, Share share) {
    NavigableSet<Share> ofProcess = ofProcess(share);
    smallest.remove(ofProcess.first());
    ofProcess.remove(share);
    share.tasks.add(task);
    ofProcess.add(share);
    smallest.add(ofProcess.first());
    processesAssigned(task).add(share.member.process());
  }

  private NavigableSet<Share> ofProcess(Share share) {
    return Objects.requireNonNull(byProcess.get(share.member.process()));
  }

  /**
   * Tracks the limit on active tasks per member: each can take an equal share, and as many as the
   * remainder can take one more.
   */
  private static final class Capacity {
    private final int forEach;
    private int forOneMore;

    Capacity(int tasks, int members) {
      forEach = tasks / members;
      forOneMore = tasks % members;
    }

    /**
     * Reserves capacity for one more task at a member that has the given number of tasks, and
     * returns whether there was any.
     */
    boolean tryReserve(int has) {
      if (has == forEach && forOneMore > 0) {
        forOneMore--;
        return true;
      }
      return has < forEach;
    }
  }
}
