package io.barnabas.coordinator.group;

import io.barnabas.coordinator.streams.Task;
import io.barnabas.coordinator.streams.TopicPlan;
import io.barnabas.coordinator.streams.Topology;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A group of Kafka Streams' own protocol (KIP-1071). It has epochs and targets like a {@link
 * ConsumerGroup}, but its members get tasks instead of partitions. Immutable.
 *
 * @param application empty only while the group's records are being replayed
 * @param members by id
 * @param targets by the members' ids
 * @param endpoints a hash of the members' endpoints and their tasks, see {@link StreamsEndpoints}
 */
record StreamsGroup(
    String id,
    Optional<Application> application,
    Epoch epoch,
    Assigned assigned,
    PSortedMap<String, StreamsMember> members,
    PMap<String, SortedSet<Task>> targets,
    int endpoints,
    Passing passing)
    implements Group {
  /** The type of these groups in requests and answers, and also their protocol type. */
  static final String TYPE = "streams";

  /** Epoch 0 means that a member joins. So members that wait for the first targets have 1. */
  private static final int FIRST_EPOCH = 1;

  /** The group's topology, and the size of its record. */
  record Application(Topology topology, int bytes) {}

  /**
   * A time in which the members and the tasks stay the same.
   *
   * @param planHash of the tasks, and of the number of their copies
   * @param isReady whether the cluster had all topics of the topology
   */
  record Epoch(int number, long planHash, boolean isReady) {}

  /** The epoch that the targets are made for, and when that was by the wall clock. */
  record Assigned(int epoch, long atMs) {
    static final Assigned NEVER = new Assigned(FIRST_EPOCH, 0);
  }

  /**
   * The plan of the topology with one image of the cluster.
   *
   * @param hash of its tasks
   * @param inputPartitions the number of partitions in all input topics
   */
  record Planned(long imageVersion, TopicPlan plan, long hash, int inputPartitions) {}

  /**
   * The part that is in no record. It ends with the leadership, or when no member runs.
   *
   * @param gathersSinceMs when the first member joined, until the first targets are made
   * @param stoppedBy the member that has asked all others to shut down
   */
  record Passing(
      Optional<Planned> planned, Optional<Long> gathersSinceMs, Optional<String> stoppedBy) {
    static final Passing NONE = new Passing(Optional.empty(), Optional.empty(), Optional.empty());

    Passing with(Planned newest) {
      return new Passing(Optional.of(newest), gathersSinceMs, stoppedBy);
    }

    Passing gathering(Optional<Long> sinceMs) {
      return new Passing(planned, sinceMs, stoppedBy);
    }

    Passing stopping(String member) {
      return new Passing(planned, gathersSinceMs, stoppedBy.or(() -> Optional.of(member)));
    }
  }

  /** A group that has never had members. */
  static StreamsGroup empty(String id) {
    return new StreamsGroup(
        id,
        Optional.empty(),
        new Epoch(FIRST_EPOCH, 0, false),
        Assigned.NEVER,
        TreePMap.empty(),
        HashTreePMap.empty(),
        0,
        Passing.NONE);
  }

  @Override
  public String type() {
    return TYPE;
  }

  @Override
  public String purpose() {
    return TYPE;
  }

  @Override
  public String stateText() {
    if (members.isEmpty()) {
      return "Empty";
    } else if (!epoch.isReady()) {
      return "NotReady";
    } else if (epoch.number() > assigned.epoch()) {
      return "Assigning";
    }
    return members.values().stream()
            .allMatch(each -> each.current().isReconciledTo(assigned.epoch()))
        ? "Stable"
        : "Reconciling";
  }

  @Override
  public boolean isVacant() {
    return members.isEmpty();
  }

  /** Whether all members have left, also if static ones may come back. */
  boolean isStopped() {
    return members.values().stream().allMatch(each -> each.epoch() == CurrentAssignment.AWAY);
  }

  Optional<Topology> topology() {
    return application.map(Application::topology);
  }

  /** For each topic that the group reads, the id of the subtopology that reads it. */
  Map<String, String> readers() {
    return topology().map(Topology::readers).orElse(Map.of());
  }

  Optional<StreamsMember> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  Optional<StreamsMember> staticMember(String instanceId) {
    return members.values().stream()
        .filter(each -> each.metadata().instanceId().equals(Optional.of(instanceId)))
        .findFirst();
  }

  /** The tasks that a member is to have. */
  SortedSet<Task> targetOf(String memberId) {
    return targets.getOrDefault(memberId, Collections.emptySortedSet());
  }

  /**
   * Removes the tasks that a member cannot get yet. An active task runs only once in the group. And
   * a process has one folder for a task's state, so only one of its members may have the task.
   */
  void removeHeld(StreamsMember asking, Set<Task> wanted) {
    for (StreamsMember other : members.values()) {
      if (!other.id().equals(asking.id())) {
        boolean isNear = other.metadata().process().equals(asking.metadata().process());
        removeHeld(other.current().assigned().keySet(), isNear, wanted);
        removeHeld(other.current().revoking().keySet(), isNear, wanted);
      }
    }
  }

  /** Goes through the smaller of the two sets, so that a large group stays quick. */
  private static void removeHeld(Set<Task> held, boolean isNear, Set<Task> wanted) {
    for (Task task : held.size() < wanted.size() ? held : List.copyOf(wanted)) {
      Task active = task.as(Task.Role.ACTIVE);
      Task standby = task.as(Task.Role.STANDBY);
      if (isNear && (held.contains(active) || held.contains(standby))) {
        wanted.remove(active);
        wanted.remove(standby);
      } else if (held.contains(active)) {
        wanted.remove(active);
      }
    }
  }

  // --- changes

  StreamsGroup running(Optional<Application> other) {
    return new StreamsGroup(id, other, epoch, assigned, members, targets, endpoints, Passing.NONE);
  }

  StreamsGroup with(Epoch next) {
    return new StreamsGroup(id, application, next, assigned, members, targets, endpoints, passing);
  }

  StreamsGroup with(Assigned next) {
    return new StreamsGroup(id, application, epoch, next, members, targets, endpoints, passing);
  }

  StreamsGroup with(Passing next) {
    return new StreamsGroup(id, application, epoch, assigned, members, targets, endpoints, next);
  }

  StreamsGroup with(StreamsMember changed) {
    int hash = endpointsWithout(changed.id()) + StreamsEndpoints.hash(changed);
    PSortedMap<String, StreamsMember> all = members.plus(changed.id(), changed);
    return new StreamsGroup(id, application, epoch, assigned, all, targets, hash, passing);
  }

  StreamsGroup without(String memberId) {
    int hash = endpointsWithout(memberId);
    PSortedMap<String, StreamsMember> left = members.minus(memberId);
    return new StreamsGroup(id, application, epoch, assigned, left, targets, hash, passing);
  }

  private int endpointsWithout(String memberId) {
    return endpoints - member(memberId).map(StreamsEndpoints::hash).orElse(0);
  }

  StreamsGroup withTarget(String memberId, SortedSet<Task> target) {
    return withTargets(
        targets.plus(memberId, Collections.unmodifiableSortedSet(new TreeSet<>(target))));
  }

  StreamsGroup withoutTarget(String memberId) {
    return withTargets(targets.minus(memberId));
  }

  private StreamsGroup withTargets(PMap<String, SortedSet<Task>> changed) {
    return new StreamsGroup(id, application, epoch, assigned, members, changed, endpoints, passing);
  }
}
