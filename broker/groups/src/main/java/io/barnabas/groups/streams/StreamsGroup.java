package io.barnabas.groups.streams;

import static io.barnabas.groups.state.GroupBytes.groupOrMemberBytes;
import static io.barnabas.groups.state.GroupBytes.ofAssignment;
import static io.barnabas.groups.state.GroupBytes.ofTargets;
import static io.barnabas.groups.state.GroupBytes.ofText;
import static io.barnabas.groups.state.GroupBytes.ofTexts;
import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.groups.epoch.EpochGroup;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.TopicPlan;
import io.barnabas.groups.topology.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * The immutable state of a Kafka Streams group (KIP-1071), in which the coordinator assigns tasks.
 *
 * @param application the topology; empty only while the group's records are being replayed
 * @param endpoints a hash of the members' endpoints and their tasks, see {@link StreamsEndpoints}
 */
public record StreamsGroup(
    String id,
    Core<StreamsMember, Task> core,
    Optional<Application> application,
    Work work,
    int endpoints,
    TransientState transientState)
    implements EpochGroup<StreamsGroup, StreamsMember, Task> {
  /** The type of these groups in requests and responses, and also their protocol type. */
  static final String TYPE = "streams";

  /**
   * The epoch of a new streams group. It is 1 because member epoch 0 means joining, and members
   * that wait for their first assignment need another.
   */
  private static final int FIRST_EPOCH = 1;

  /** How many times more heap a parsed topology with short names needs than its serialized form. */
  private static final int TOPOLOGY_FACTOR = 32;

  /**
   * A streams group's topology in parsed and serialized form.
   *
   * @param serialized the value of the topology's record, without the description
   * @param description the serialized description of its processors, see {@link
   *     TopologyDescriptions}
   */
  record Application(Topology topology, Bytes serialized, Optional<Bytes> description) {
    Application with(Bytes newDescription) {
      return new Application(topology, serialized, Optional.of(newDescription));
    }

    long heapBytes() {
      return (TOPOLOGY_FACTOR + 1L) * serialized.size() + description.map(Bytes::size).orElse(0);
    }
  }

  /**
   * Summarizes the set of tasks at the current group epoch, to detect when it changes.
   *
   * @param planHash the hash of the tasks plus the number of standby replicas
   * @param isReady whether all topics of the topology existed with the right partition counts
   */
  record Work(long planHash, boolean isReady) {}

  /**
   * The tasks that a topology yields with one version of the metadata image, cached.
   *
   * @param hash the hash of the tasks
   * @param inputPartitions the total number of partitions in all input topics
   */
  record Planned(long imageVersion, TopicPlan plan, long hash, int inputPartitions) {}

  /**
   * The part of a streams group's state that is kept only in memory. It is reset when the
   * coordinator changes or no member is running.
   *
   * @param gathersSinceMs when the first member joined; present until the first assignment is
   *     computed
   * @param stoppedBy the member that has requested the shutdown of the whole application
   */
  public record TransientState(
      Optional<Planned> planned, Optional<Long> gathersSinceMs, Optional<String> stoppedBy) {
    public static final TransientState NONE =
        new TransientState(Optional.empty(), Optional.empty(), Optional.empty());

    TransientState with(Planned newest) {
      return new TransientState(Optional.of(newest), gathersSinceMs, stoppedBy);
    }

    TransientState gathering(Optional<Long> sinceMs) {
      return new TransientState(planned, sinceMs, stoppedBy);
    }

    TransientState stopping(String member) {
      return new TransientState(planned, gathersSinceMs, stoppedBy.or(() -> Optional.of(member)));
    }
  }

  static StreamsGroup empty(String id) {
    return new StreamsGroup(
        id, Core.empty(FIRST_EPOCH), Optional.empty(), new Work(0, false), 0, TransientState.NONE);
  }

  @Override
  public String type() {
    return TYPE;
  }

  @Override
  public String stateText() {
    return hasNoMembers() || work.isReady() ? EpochGroup.super.stateText() : "NotReady";
  }

  @Override
  public Optional<Set<String>> subscribedTopics() {
    return Optional.of(subtopologyByInputTopic().keySet());
  }

  @Override
  public List<CoordinatorRecord> tombstones() {
    return StreamsRecords.FORMAT.tombstones(this);
  }

  @Override
  public long heapBytes() {
    long bytes = ofTargets(core.targets().values());
    bytes += application.map(Application::heapBytes).orElse(0L);
    for (StreamsMember member : members().values()) {
      StreamsMember.Metadata sent = member.metadata();
      bytes +=
          groupOrMemberBytes(member.id()) + ofText(sent.instanceId()) + bytesOf(sent.client().id());
      bytes += ofText(sent.rackId()) + bytesOf(sent.process());
      bytes += ofText(sent.endpoint().map(StreamsMember.Endpoint::host));
      bytes += ofTexts(sent.tags().keySet()) + ofTexts(sent.tags().values());
      bytes += ofAssignment(member.current().assigned(), member.current().revoking());
    }
    return bytes;
  }

  /**
   * Returns a function that gives each partition's error for a member's offset commit, or NONE. A
   * member may commit the input partitions of the active tasks that it has held since the epoch in
   * its request.
   */
  @Override
  public Function<TopicIdPartition, Errors> checkOwner(
      StreamsMember member, GroupCommand.Commit command, Errors stale) {
    int named = command.request().generationIdOrMemberEpoch();
    return partition -> {
      String subtopology = subtopologyByInputTopic().get(partition.topic());
      boolean isAllowed =
          subtopology == null
              ? named == member.epoch()
              : member
                  .current()
                  .assignmentEpochOf(new Task(Task.Role.ACTIVE, subtopology, partition.partition()))
                  .filter(since -> since <= named && named <= member.epoch())
                  .isPresent();
      return isAllowed ? Errors.NONE : stale;
    };
  }

  /**
   * Returns whether no member is running: all have left, or are static members that have left
   * temporarily.
   */
  boolean isStopped() {
    return members().values().stream()
        .allMatch(each -> each.epoch() == EpochMember.STATIC_LEAVE_EPOCH);
  }

  Optional<Topology> topology() {
    return application.map(Application::topology);
  }

  /** For each topic that the group reads, the id of the subtopology that reads it. */
  Map<String, String> subtopologyByInputTopic() {
    return topology().map(Topology::readers).orElse(Map.of());
  }

  /**
   * Removes from the wanted set the tasks that the member cannot get yet because other members hold
   * them. An active task runs only once in the group, and a process has one state directory per
   * task, so only one of its members may hold the task in any role.
   */
  void removeHeld(StreamsMember asking, Set<Task> wanted) {
    for (StreamsMember other : members().values()) {
      if (!other.id().equals(asking.id())) {
        boolean isNear = other.metadata().process().equals(asking.metadata().process());
        removeHeld(other.current().assigned().keySet(), isNear, wanted);
        removeHeld(other.current().revoking().keySet(), isNear, wanted);
      }
    }
  }

  /**
   * Removes from the wanted set the tasks that conflict with those that one other member holds. It
   * iterates over the smaller set, to stay fast in large groups.
   */
  private static void removeHeld(Set<Task> held, boolean isNear, Set<Task> wanted) {
    for (Task task : held.size() < wanted.size() ? held : List.copyOf(wanted)) {
      Task active = task.withRole(Task.Role.ACTIVE);
      Task standby = task.withRole(Task.Role.STANDBY);
      if (isNear && (held.contains(active) || held.contains(standby))) {
        wanted.remove(active);
        wanted.remove(standby);
      } else if (held.contains(active)) {
        wanted.remove(active);
      }
    }
  }

  // --- changes

  StreamsGroup withApplication(Optional<Application> other) {
    return new StreamsGroup(id, core, other, work, endpoints, TransientState.NONE);
  }

  public StreamsGroup with(Work next) {
    return new StreamsGroup(id, core, application, next, endpoints, transientState);
  }

  @Override
  public StreamsGroup with(Core<StreamsMember, Task> next) {
    return new StreamsGroup(id, next, application, work, endpoints, transientState);
  }

  public StreamsGroup with(TransientState next) {
    return new StreamsGroup(id, core, application, work, endpoints, next);
  }

  @Override
  public StreamsGroup with(StreamsMember changed) {
    int hash = endpointsWithout(changed.id()) + StreamsEndpoints.hash(changed);
    return EpochGroup.super.with(changed).withEndpoints(hash);
  }

  @Override
  public StreamsGroup without(String memberId) {
    return EpochGroup.super.without(memberId).withEndpoints(endpointsWithout(memberId));
  }

  private StreamsGroup withEndpoints(int hash) {
    return new StreamsGroup(id, core, application, work, hash, transientState);
  }

  private int endpointsWithout(String memberId) {
    return endpoints - member(memberId).map(StreamsEndpoints::hash).orElse(0);
  }
}
