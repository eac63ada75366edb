package io.barnabas.groups.epoch;

import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A group whose partitions or tasks the coordinator assigns (KIP-848). Each change of the members
 * or their subscriptions begins a new group epoch, for which every member gets a target assignment.
 * A member converges on its target through its own heartbeats, and first revokes what is no longer
 * in it.
 *
 * @param <G> the group's own type
 * @param <M> the type of its members
 * @param <W> the unit of work, such as a partition, which must have a natural order
 */
public interface EpochGroup<G extends EpochGroup<G, M, W>, M extends EpochMember<M, W>, W>
    extends Group {
  /** The first version of OffsetCommit that knows of member epochs. */
  int FIRST_COMMIT_WITH_EPOCHS = 9;

  /** The name of the group state in which every member holds its target assignment. */
  String STABLE = "Stable";

  /**
   * The state that consumer, streams and share groups have in common.
   *
   * @param epoch the group epoch, which rises with each change of members or subscriptions
   * @param assignmentEpoch the group epoch for which the target assignments were computed
   * @param assignedMs the wall-clock time at which the target assignments were computed
   * @param members the members by member ID
   * @param targets the target assignments by member ID
   */
  record Core<M, W>(
      int epoch,
      int assignmentEpoch,
      long assignedMs,
      PSortedMap<String, M> members,
      PMap<String, NavigableSet<W>> targets) {
    public static <M, W> Core<M, W> empty(int epoch) {
      return new Core<>(epoch, epoch, 0, TreePMap.empty(), HashTreePMap.empty());
    }

    Core<M, W> withMembers(PSortedMap<String, M> changed) {
      return new Core<>(epoch, assignmentEpoch, assignedMs, changed, targets);
    }

    Core<M, W> withTargets(PMap<String, NavigableSet<W>> changed) {
      return new Core<>(epoch, assignmentEpoch, assignedMs, members, changed);
    }
  }

  Core<M, W> core();

  G with(Core<M, W> changed);

  /**
   * Returns a function that gives, for each partition of a member's offset commit, the error or
   * NONE if the member may commit it.
   *
   * @param stale the error for a partition that may belong to another member by now
   */
  Function<TopicIdPartition, Errors> checkOwner(
      M member, GroupCommand.Commit command, Errors stale);

  default int epoch() {
    return core().epoch();
  }

  default int assignmentEpoch() {
    return core().assignmentEpoch();
  }

  @Override
  default PSortedMap<String, M> members() {
    return core().members();
  }

  default Optional<M> member(String memberId) {
    return Optional.ofNullable(members().get(memberId));
  }

  default Optional<M> staticMember(String instanceId) {
    return members().values().stream()
        .filter(each -> each.instanceId().equals(Optional.of(instanceId)))
        .findFirst();
  }

  default NavigableSet<W> targetOf(String memberId) {
    return core().targets().getOrDefault(memberId, Collections.emptyNavigableSet());
  }

  /**
   * Returns whether the target assignment is older than the group epoch, and must be recomputed.
   */
  default boolean needsTargets() {
    return epoch() > assignmentEpoch();
  }

  @Override
  default String protocolTypeName() {
    return type();
  }

  @Override
  default boolean hasNoMembers() {
    return members().isEmpty();
  }

  @Override
  default String stateText() {
    if (hasNoMembers()) {
      return "Empty";
    } else if (needsTargets()) {
      return "Assigning";
    }
    return members().values().stream()
            .allMatch(it -> it.current().isReconciledTo(assignmentEpoch()))
        ? STABLE
        : "Reconciling";
  }

  @Override
  default Function<TopicIdPartition, Errors> checkCommit(
      GroupStep step, GroupCommand.Commit command) {
    if (command.request().generationIdOrMemberEpoch() < 0 && hasNoMembers()) {
      return _ -> Errors.NONE;
    }
    M member = members().get(command.request().memberId());
    if (member == null) {
      return _ -> Errors.UNKNOWN_MEMBER_ID;
    } else if (member.isClassic()) {
      return checkOwner(member, command, Errors.ILLEGAL_GENERATION);
    } else if (command.version() >= FIRST_COMMIT_WITH_EPOCHS) {
      return checkOwner(member, command, Errors.STALE_MEMBER_EPOCH);
    }
    return command.transaction().isEmpty()
        ? _ -> Errors.UNSUPPORTED_VERSION
        : checkOwner(member, command, Errors.ILLEGAL_GENERATION);
  }

  @Override
  default Errors checkFetch(Optional<String> memberId, int memberEpoch) {
    Optional<M> member = memberId.flatMap(this::member);
    if (member.isEmpty()) {
      return Errors.UNKNOWN_MEMBER_ID;
    } else if (member.get().epoch() == memberEpoch) {
      return Errors.NONE;
    }
    return member.get().isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
  }

  // --- changes

  default G withEpoch(int next) {
    return with(
        new Core<>(next, assignmentEpoch(), core().assignedMs(), members(), core().targets()));
  }

  default G withAssignmentEpoch(int forEpoch, long atMs) {
    return with(new Core<>(epoch(), forEpoch, atMs, members(), core().targets()));
  }

  default G with(M member) {
    return with(core().withMembers(members().plus(member.id(), member)));
  }

  default G without(String memberId) {
    return with(core().withMembers(members().minus(memberId)));
  }

  default G withTarget(String memberId, Set<W> target) {
    NavigableSet<W> copy = Collections.unmodifiableNavigableSet(new TreeSet<>(target));
    return with(core().withTargets(core().targets().plus(memberId, copy)));
  }

  default G withoutTarget(String memberId) {
    return with(core().withTargets(core().targets().minus(memberId)));
  }
}
