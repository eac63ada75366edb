package io.barnabas.groups.state;

import static io.barnabas.groups.state.GroupBytes.groupOrMemberBytes;
import static io.barnabas.groups.state.GroupBytes.ofProtocols;
import static io.barnabas.groups.state.GroupBytes.ofText;
import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.groups.state.ClassicMember.Protocol;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The immutable state of a classic-protocol group, or of a group that only has committed offsets.
 *
 * <pre>
 *   EMPTY ----- a member joins -----&gt; PREPARING
 *   PREPARING - all have joined, or the timeout ------&gt; COMPLETING, or EMPTY without members
 *   COMPLETING - the leader sends the assignment -----&gt; STABLE
 *   COMPLETING, STABLE - a member joins or leaves ----&gt; PREPARING
 * </pre>
 *
 * @param protocolType the protocol type, such as "consumer"; empty if the group has never had
 *     members
 * @param generation the generation ID, which rises with each rebalance
 * @param protocol the protocol chosen from those of the members
 * @param leader the ID of the member that computes the assignment; empty in a group that was
 *     converted from a consumer group, until it rebalances
 * @param members the members by member ID
 * @param pendingJoin the IDs given to new members that have not yet joined with them
 * @param pendingSync the IDs of the members that have not yet sent SyncGroup
 * @param initialDelay the initial rebalance delay of a formerly empty group, while it runs
 * @param stateSinceMs the wall-clock time of the last state change; -1 if unknown
 */
public record ClassicGroup(
    String id,
    State state,
    Optional<String> protocolType,
    int generation,
    Optional<String> protocol,
    Optional<String> leader,
    PSortedMap<String, ClassicMember> members,
    PSet<String> pendingJoin,
    PSet<String> pendingSync,
    Optional<InitialDelay> initialDelay,
    long stateSinceMs)
    implements Group {
  static final String TYPE = "classic";

  public enum State {
    EMPTY("Empty"),
    PREPARING("PreparingRebalance"),
    COMPLETING("CompletingRebalance"),
    STABLE("Stable");

    private final String text;

    State(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * The progress of the initial rebalance delay, in which a formerly empty group waits for more
   * members.
   *
   * @param delayMs the length of the current wait
   * @param leftMs how much longer the delay may be extended after the current wait
   * @param hasNewcomers whether a member joined during the current wait
   */
  public record InitialDelay(int delayMs, int leftMs, boolean hasNewcomers) {}

  public static ClassicGroup empty(String id) {
    return new ClassicGroup(
        id,
        State.EMPTY,
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        TreePMap.empty(),
        HashTreePSet.empty(),
        HashTreePSet.empty(),
        Optional.empty(),
        -1);
  }

  @Override
  public String type() {
    return TYPE;
  }

  @Override
  public String protocolTypeName() {
    return protocolType.orElse("");
  }

  @Override
  public String stateText() {
    return state.toString();
  }

  @Override
  public boolean hasNoMembers() {
    return is(State.EMPTY);
  }

  /**
   * Returns the topics that the members subscribe to, parsed from their protocol metadata. The
   * result is empty if the group has no chosen consumer protocol, or the metadata cannot be parsed.
   */
  @Override
  public Optional<Set<String>> subscribedTopics() {
    if (!isConsumerGroup() || protocol.isEmpty()) {
      return Optional.empty();
    }
    Set<String> topics = new HashSet<>();
    for (ClassicMember member : members.values()) {
      try {
        topics.addAll(
            ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(metadataOf(member).array()))
                .topics());
      } catch (SchemaException e) {
        // The client uses a format of its own, so its topics are unknown.
        return Optional.empty();
      }
    }
    return Optional.of(topics);
  }

  /**
   * Returns whether a consumer reported partitions that its assignment lacks. In a cooperative
   * rebalance, these partitions have no owner until that consumer joins again.
   */
  public boolean isRevoking(ClassicMember member) {
    if (!isConsumerGroup()) {
      return false;
    }
    try {
      ByteBuffer assignment = ByteBuffer.wrap(member.assignment().array());
      ByteBuffer subscription = ByteBuffer.wrap(metadataOf(member).array());
      return !new HashSet<>(ConsumerProtocol.deserializeAssignment(assignment).partitions())
          .containsAll(ConsumerProtocol.deserializeSubscription(subscription).ownedPartitions());
    } catch (SchemaException e) {
      // The client uses a format of its own, so its partitions are unknown.
      return false;
    }
  }

  @Override
  public Function<TopicIdPartition, Errors> checkCommit(
      GroupStep step, GroupCommand.Commit command) {
    Errors error = commitError(step, command);
    return _ -> error;
  }

  private Errors commitError(GroupStep step, GroupCommand.Commit command) {
    OffsetCommitRequestData request = command.request();
    int named = request.generationIdOrMemberEpoch();
    if (named < 0 && is(State.EMPTY)) {
      // The commit comes from an admin client, or from a consumer that assigns its own partitions.
      return Errors.NONE;
    }
    if (!command.namesMember()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    Errors wrong =
        validateMemberIds(request.memberId(), Optional.ofNullable(request.groupInstanceId()));
    if (wrong != Errors.NONE) {
      return wrong;
    } else if (named != generation) {
      return Errors.ILLEGAL_GENERATION;
    } else if (is(State.COMPLETING) && command.transaction().isEmpty()) {
      return Errors.REBALANCE_IN_PROGRESS;
    }
    member(request.memberId()).ifPresent(member -> step.restartSessionTimer(this, member));
    return Errors.NONE;
  }

  @Override
  public Errors checkFetch(Optional<String> memberId, int memberEpoch) {
    return Errors.NONE;
  }

  @Override
  public long heapBytes() {
    long bytes = ofText(protocolType) + ofText(protocol);
    bytes += pendingJoin.stream().mapToLong(GroupBytes::groupOrMemberBytes).sum();
    for (ClassicMember member : members().values()) {
      bytes +=
          groupOrMemberBytes(member.id())
              + ofText(member.instanceId())
              + bytesOf(member.clientId());
      // The request of a waiting member stays in the heap, with its own copy of the group's id.
      bytes += bytesOf(id) + ofProtocols(member.protocols()) + member.assignment().size();
    }
    return bytes;
  }

  @Override
  public List<CoordinatorRecord> tombstones() {
    return List.of(ClassicRecords.tombstone(id));
  }

  public boolean is(State asked) {
    return state == asked;
  }

  public Optional<ClassicMember> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  public Optional<ClassicMember> staticMember(String instanceId) {
    return members.values().stream()
        .filter(each -> each.instanceId().equals(Optional.of(instanceId)))
        .findFirst();
  }

  public boolean isLeader(String memberId) {
    return leader.equals(Optional.of(memberId));
  }

  public boolean isConsumerGroup() {
    return protocolType.equals(Optional.of("consumer"));
  }

  public boolean allHaveJoined() {
    return pendingJoin.isEmpty() && members.values().stream().allMatch(ClassicMember::awaitsJoin);
  }

  public long countMembersAwaitingJoin() {
    return members.values().stream().filter(ClassicMember::awaitsJoin).count();
  }

  /** Returns the longest rebalance timeout of any member, or 0 if there are none. */
  public int rebalanceTimeoutMs() {
    return members.values().stream().mapToInt(ClassicMember::rebalanceTimeoutMs).max().orElse(0);
  }

  /**
   * Returns whether a client with this protocol type and these protocols is compatible with the
   * group's current members.
   */
  public boolean supportsProtocols(String type, Collection<Protocol> offered) {
    if (is(State.EMPTY) || members.isEmpty()) {
      return !type.isEmpty() && !offered.isEmpty();
    }
    Set<String> common = commonProtocols();
    return protocolType.equals(Optional.of(type))
        && offered.stream().anyMatch(each -> common.contains(each.name()));
  }

  private Set<String> commonProtocols() {
    Set<String> common = new HashSet<>();
    boolean first = true;
    for (ClassicMember member : members.values()) {
      List<String> names = member.protocols().stream().map(Protocol::name).toList();
      if (first) {
        common.addAll(names);
        first = false;
      } else {
        common.retainAll(names);
      }
    }
    return common;
  }

  /** Returns the protocol that most members prefer among those that all members support. */
  public String chooseProtocol() {
    Set<String> common = commonProtocols();
    Map<String, Integer> votes = new HashMap<>();
    for (ClassicMember member : members.values()) {
      member.protocols().stream()
          .map(Protocol::name)
          .filter(common::contains)
          .findFirst()
          .ifPresent(name -> votes.merge(name, 1, Integer::sum));
    }
    return votes.entrySet().stream()
        .max(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
        .orElseThrow(() -> new IllegalStateException("no protocol that all members know"))
        .getKey();
  }

  /**
   * Validates a request's member ID and instance ID. Returns UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID
   * or NONE.
   */
  public Errors validateMemberIds(String memberId, Optional<String> instanceId) {
    if (instanceId.isPresent()) {
      Optional<ClassicMember> known = staticMember(instanceId.get());
      if (known.isEmpty()) {
        return Errors.UNKNOWN_MEMBER_ID;
      }
      return known.get().id().equals(memberId) ? Errors.NONE : Errors.FENCED_INSTANCE_ID;
    }
    return members.containsKey(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
  }

  public ClassicGroup withState(State next, long nowMs) {
    return new ClassicGroup(
        id,
        next,
        protocolType,
        generation,
        protocol,
        leader,
        members,
        pendingJoin,
        pendingSync,
        next == State.PREPARING ? initialDelay : Optional.empty(),
        nowMs);
  }

  public ClassicGroup withInitialDelay(Optional<InitialDelay> changed) {
    return withPendingMembers(pendingJoin, pendingSync, changed);
  }

  public ClassicGroup nextGeneration(long nowMs) {
    boolean isEmpty = members.isEmpty();
    return new ClassicGroup(
        id,
        isEmpty ? State.EMPTY : State.COMPLETING,
        protocolType,
        generation + 1,
        isEmpty ? Optional.empty() : Optional.of(chooseProtocol()),
        leader,
        members,
        pendingJoin,
        HashTreePSet.from(members.keySet()),
        Optional.empty(),
        nowMs);
  }

  public ClassicGroup withProtocol(String chosen) {
    return new ClassicGroup(
        id,
        state,
        protocolType,
        generation,
        Optional.of(chosen),
        leader,
        members,
        pendingJoin,
        pendingSync,
        initialDelay,
        stateSinceMs);
  }

  public ClassicGroup withLeader(String memberId) {
    return withMembers(members, Optional.of(memberId), protocolType);
  }

  private ClassicGroup withMembers(
      PSortedMap<String, ClassicMember> changed,
      Optional<String> changedLeader,
      Optional<String> changedType) {
    return new ClassicGroup(
        id,
        state,
        changedType,
        generation,
        protocol,
        changedLeader,
        changed,
        pendingJoin,
        pendingSync,
        initialDelay,
        stateSinceMs);
  }

  public ClassicGroup with(ClassicMember changed) {
    return withMembers(members.plus(changed.id(), changed), leader, protocolType);
  }

  /**
   * Returns the group with a new member. The first member sets the protocol type and becomes the
   * leader.
   */
  public ClassicGroup withNewMember(ClassicMember newcomer, String type) {
    return withMembers(
            members.plus(newcomer.id(), newcomer),
            leader.or(() -> Optional.of(newcomer.id())),
            members.isEmpty() ? Optional.of(type) : protocolType)
        .withPendingJoin(pendingJoin.minus(newcomer.id()));
  }

  /**
   * Returns the group without the given member. If that member was the leader, another becomes the
   * leader.
   */
  public ClassicGroup without(String memberId) {
    PSortedMap<String, ClassicMember> left = members.minus(memberId);
    Optional<String> leads = isLeader(memberId) ? left.keySet().stream().findFirst() : leader;
    return withMembers(left, leads, protocolType).withPendingSync(pendingSync.minus(memberId));
  }

  /**
   * Returns the group with a static member's old member ID replaced by its new one, also as leader
   * and in the pending syncs.
   */
  public ClassicGroup withReplacedMember(String oldId, ClassicMember renamed) {
    return withMembers(
            members.minus(oldId).plus(renamed.id(), renamed),
            isLeader(oldId) ? Optional.of(renamed.id()) : leader,
            protocolType)
        .withPendingSync(
            pendingSync.contains(oldId)
                ? pendingSync.minus(oldId).plus(renamed.id())
                : pendingSync);
  }

  public ClassicGroup withPendingJoin(PSet<String> changed) {
    return withPendingMembers(changed, pendingSync, initialDelay);
  }

  public ClassicGroup withPendingSync(PSet<String> changed) {
    return withPendingMembers(pendingJoin, changed, initialDelay);
  }

  /**
   * Returns a copy of the group with the given pending joins, pending syncs and initial rebalance
   * delay.
   */
  private ClassicGroup withPendingMembers(
      PSet<String> join, PSet<String> sync, Optional<InitialDelay> newcomers) {
    return new ClassicGroup(
        id,
        state,
        protocolType,
        generation,
        protocol,
        leader,
        members,
        join,
        sync,
        newcomers,
        stateSinceMs);
  }

  public Bytes metadataOf(ClassicMember member) {
    return protocol.map(member::metadata).orElse(Bytes.EMPTY);
  }
}
