package io.barnabas.replica.isr;

import io.barnabas.metadata.Cause;
import io.barnabas.replica.link.IsrProposals.IsrMember;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The state of one leadership of a partition: the progress of the followers, the ISR, and the
 * pending proposal to change the ISR. Guarded by the replica's lock.
 *
 * <p>The high watermark counts every replica that might be in the ISR. Those are the replicas in
 * the metadata's ISR, and the replicas that were proposed for addition, until it is certain that
 * the proposal has failed.
 */
public final class LeaderState {
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MAX_BACKOFF_DOUBLINGS = 5;

  private final TopicIdPartition id;
  private final int nodeId;
  private final long epochStartOffset;
  private final Map<Integer, FollowerProgress> followers = new HashMap<>();
  private final Set<Integer> possiblyAddedToIsr = new HashSet<>();
  private Role.Leader role;
  private @Nullable IsrProposal proposed;

  /** Whether an earlier ISR proposal has an unknown outcome, and so may still take effect. */
  private boolean hasUnknownOutcome;

  private int refusals;
  private long notBeforeNanos;

  public LeaderState(
      TopicIdPartition id, int nodeId, Role.Leader role, long epochStartOffset, long nowNanos) {
    this.id = id;
    this.nodeId = nodeId;
    this.role = role;
    this.epochStartOffset = epochStartOffset;
    notBeforeNanos = nowNanos;
    addFollowers(nowNanos);
  }

  private void addFollowers(long nowNanos) {
    for (int replica : role.replicas()) {
      if (replica != nodeId) {
        followers.computeIfAbsent(replica, r -> new FollowerProgress(nowNanos));
      }
    }
    followers.keySet().retainAll(role.replicas());
  }

  public Role.Leader role() {
    return role;
  }

  /** Returns the first offset of this leader epoch, which is the log end offset at the election. */
  public long epochStartOffset() {
    return epochStartOffset;
  }

  public List<FollowerPosition> positions(long nowNanos) {
    return followers.entrySet().stream()
        .map(each -> each.getValue().position(each.getKey(), nowNanos))
        .toList();
  }

  public boolean hasFollowers() {
    return !followers.isEmpty();
  }

  /**
   * Assumes that any assigned replica may be added to the ISR by a proposal of unknown outcome. It
   * is called if the replica was reopened during its leadership, and so has lost track of its
   * earlier proposals.
   */
  public void assumeAllReplicasProposed() {
    hasUnknownOutcome = true;
    possiblyAddedToIsr.addAll(role.replicas());
    possiblyAddedToIsr.removeAll(role.isr());
  }

  /** Applies a newer ISR and assignment within the same leader epoch. */
  public void applyRoleUpdate(Role.Leader newer, long nowNanos) {
    boolean decided = newer.partitionEpoch() > role.partitionEpoch();
    followers.forEach((replica, follower) -> {
      if (newer.isr().contains(replica) && !role.isr().contains(replica)) {
        follower.onJoinedIsr(nowNanos);
      }
    });
    role = newer;
    if (decided) {
      // The controller refuses proposals for an earlier partition epoch, so no outcome is unknown
      // any more.
      proposed = null;
      hasUnknownOutcome = false;
      refusals = 0;
      notBeforeNanos = nowNanos;
      possiblyAddedToIsr.clear();
    }
    addFollowers(nowNanos);
  }

  /**
   * Returns the lowest durable end offset of all replicas that might be in the ISR, which is the
   * candidate for the high watermark.
   *
   * @param ownEnd the leader's own durable end offset
   * @return -1 if one of those replicas has not fetched yet
   */
  public long replicatedEndOffset(long ownEnd) {
    long least = ownEnd;
    for (int replica : role.isr()) {
      least = Math.min(least, durableEndOf(replica, ownEnd));
    }
    for (int replica : possiblyAddedToIsr) {
      least = Math.min(least, durableEndOf(replica, ownEnd));
    }
    return least;
  }

  /**
   * Returns the lowest log start offset of all replicas that might be in the ISR. No clean election
   * can bring back records below it.
   *
   * @param ownStart the leader's own log start offset
   * @return -1 if one of those replicas has not reported its log start offset
   */
  public long lowestLogStartInIsr(long ownStart) {
    long least = ownStart;
    for (Map.Entry<Integer, FollowerProgress> each : followers.entrySet()) {
      if (role.isr().contains(each.getKey()) || possiblyAddedToIsr.contains(each.getKey())) {
        least = Math.min(least, each.getValue().logStart());
      }
    }
    return least;
  }

  private long durableEndOf(int replica, long ownEnd) {
    if (replica == nodeId) {
      return ownEnd;
    }
    FollowerProgress follower = followers.get(replica);
    return follower == null ? -1 : follower.flushedEnd();
  }

  /**
   * Records whether a follower is fetching the same offset again although the previous response had
   * records, and returns that.
   */
  public boolean recordIfRepeatedFetch(
      int replica, long offset, boolean responseHasRecords, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null && follower.recordIfRepeatedFetch(offset, responseHasRecords, nowNanos);
  }

  /**
   * Records a follower's progress from its fetch request. Returns false if the broker is not an
   * assigned follower.
   */
  public boolean recordFetch(
      int replica, LogBounds log, long brokerEpoch, long logEnd, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    if (follower == null) {
      return false;
    }
    follower.recordFetch(log, brokerEpoch, logEnd, nowNanos);
    return true;
  }

  /** Records a follower's progress from a report in its stream. */
  public void recordReport(int replica, LogBounds log, long logEnd, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    if (follower != null) {
      follower.recordReport(log, logEnd, nowNanos);
    }
  }

  /** Whether a follower has had all of the leader's records at some moment within a lag time. */
  public boolean isCaughtUp(int replica, long logEnd, long nowNanos, long lagNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null && follower.isCaughtUp(logEnd, nowNanos, lagNanos);
  }

  /**
   * Updates all followers' progress after an append. Returns whether some follower still has all of
   * the leader's records.
   */
  public boolean onAppend(long logEnd, long nowNanos) {
    boolean someHaveAll = false;
    for (FollowerProgress follower : followers.values()) {
      someHaveAll |= follower.onLeaderAppend(logEnd, nowNanos);
    }
    return someHaveAll;
  }

  /**
   * Returns the in-sync follower with the longest log, among those of the given brokers that have
   * the offset.
   */
  public OptionalInt furthestFollower(Set<Integer> among, long offset) {
    return role.isr().stream()
        .filter(among::contains)
        .filter(replica ->
            Optional.ofNullable(followers.get(replica)).stream()
                .anyMatch(follower -> follower.hasOffset(offset)))
        .max(Comparator.comparingLong(replica -> durableEndOf(replica, -1)))
        .stream()
        .mapToInt(Integer::intValue)
        .findFirst();
  }

  /**
   * Proposes to add a follower to the ISR if it has caught up, and returns the proposal. The
   * follower must also have reached the leader's log start offset, because as the next leader it
   * would bring deleted records back.
   *
   * @param own the leader's log start offset and high watermark
   * @param eligible tests whether a broker with a given epoch may join the ISR
   */
  public Optional<IsrProposal> proposeAddingIfCaughtUp(
      int replica, LogBounds own, long nowNanos, Eligible eligible, IntToLongFunction epochs) {
    FollowerProgress follower = followers.get(replica);
    if (follower == null
        || role.isr().contains(replica)
        || !mayPropose(nowNanos)
        || follower.flushedEnd() < Math.max(own.end(), epochStartOffset)
        || follower.logStart() < own.start()
        || !eligible.test(replica, follower.brokerEpoch())) {
      return Optional.empty();
    }
    List<Integer> isr = new ArrayList<>(role.isr());
    isr.add(replica);
    return Optional.of(propose(isr, List.of(), epochs));
  }

  /**
   * Whether a follower should be kept out of the ISR because it was stuck recently, as with a full
   * disk, and would soon delay all producers again. Enough other replicas for acks=all must be in
   * sync, and at least two, because the disks of a cluster tend to fill up together.
   */
  public boolean shouldKeepOutOfIsr(int replica, int minInsyncReplicas, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null
        && follower.wasStuckRecently(nowNanos)
        && otherProgressingIsrMembers(replica, nowNanos).size()
            >= Math.max(2, role.effectiveMinIsr(minInsyncReplicas));
  }

  /**
   * Returns the members of the ISR that are not stuck, including the leader and excluding the given
   * replica.
   */
  private List<Integer> otherProgressingIsrMembers(int replica, long nowNanos) {
    return role.isr().stream().filter(r -> r != replica && !isStuck(r, nowNanos)).toList();
  }

  private boolean isStuck(int replica, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null && follower.isStuck(nowNanos);
  }

  /**
   * Proposes to remove a stuck follower from the ISR, and returns the proposal. Another follower
   * must have appended the same records, because the fault could otherwise be in what the leader
   * sends.
   */
  public Optional<IsrProposal> proposeRemovingIfStuck(
      int replica, long nowNanos, IntToLongFunction epochs) {
    FollowerProgress follower = followers.get(replica);
    if (follower == null
        || !role.isr().contains(replica)
        || !mayPropose(nowNanos)
        || !follower.isStuck(nowNanos)
        || otherProgressingIsrMembers(replica, nowNanos).stream()
            .noneMatch(r -> durableEndOf(r, -1) > follower.flushedEnd())) {
      return Optional.empty();
    }
    List<Integer> isr = role.isr().stream().filter(r -> r != replica).toList();
    return Optional.of(propose(isr, List.of(follower.stuckCause(replica, nowNanos)), epochs));
  }

  /** Tests whether a broker with the given broker epoch may join the ISR. */
  @FunctionalInterface
  public interface Eligible {
    boolean test(int broker, long brokerEpoch);
  }

  /**
   * Whether some replica may have been added to the ISR by a proposal whose outcome is not known
   * yet.
   */
  public boolean hasUnresolvedProposal() {
    return !possiblyAddedToIsr.isEmpty();
  }

  /**
   * Proposes the unchanged ISR if an earlier proposal has an unknown outcome, and returns the
   * proposal. If the controller accepts it, or refuses it because the partition epoch has changed,
   * the earlier proposal can no longer take effect. After any other refusal its outcome stays
   * unknown.
   */
  public Optional<IsrProposal> proposeUnchangedIsrIfUnresolved(
      long nowNanos, IntToLongFunction epochs) {
    return hasUnresolvedProposal() && mayPropose(nowNanos)
        ? Optional.of(propose(role.isr(), List.of(), epochs))
        : Optional.empty();
  }

  /**
   * Proposes to remove the followers that have lagged for too long from the ISR, and returns the
   * proposal. If none has, it returns the result of {@link #proposeUnchangedIsrIfUnresolved}.
   */
  public Optional<IsrProposal> proposeRemovingLagging(
      long logEnd, long nowNanos, long lagNanos, IntToLongFunction epochs) {
    if (!mayPropose(nowNanos)) {
      return Optional.empty();
    }
    List<Integer> isr = new ArrayList<>();
    List<Cause> removals = new ArrayList<>();
    for (int replica : role.isr()) {
      FollowerProgress follower = followers.get(replica);
      if (follower == null || follower.isCaughtUp(logEnd, nowNanos, lagNanos)) {
        isr.add(replica);
      } else {
        removals.add(follower.lagCause(replica, logEnd, nowNanos, lagNanos));
      }
    }
    return removals.isEmpty()
        ? proposeUnchangedIsrIfUnresolved(nowNanos, epochs)
        : Optional.of(propose(isr, removals, epochs));
  }

  private boolean mayPropose(long nowNanos) {
    return proposed == null && nowNanos - notBeforeNanos >= 0;
  }

  private IsrProposal propose(List<Integer> isr, List<Cause> removals, IntToLongFunction epochs) {
    List<IsrMember> members = new ArrayList<>(isr.size());
    for (int replica : isr) {
      FollowerProgress follower = followers.get(replica);
      long known = follower == null ? -1 : follower.brokerEpoch();
      members.add(new IsrMember(replica, known >= 0 ? known : epochs.applyAsLong(replica)));
      if (!role.isr().contains(replica)) {
        possiblyAddedToIsr.add(replica);
      }
    }
    IsrProposal proposal =
        new IsrProposal(
            id,
            role.leaderEpoch(),
            role.partitionEpoch(),
            List.copyOf(members),
            List.copyOf(removals));
    proposed = proposal;
    return proposal;
  }

  /**
   * Applies the controller's response to the pending proposal. An accepted addition takes effect
   * immediately, but an accepted removal only when the metadata image has it ({@link
   * #applyRoleUpdate}).
   *
   * @param response null if the request has failed and its outcome is unknown
   */
  public void onIsrResponse(IsrProposal proposal, @Nullable IsrResponse response, long nowNanos) {
    if (!proposal.equals(proposed)) {
      return;
    }
    if (response != null && isAccepted(response) && !response.isr().containsAll(role.isr())) {
      // A removal waits for the image, which also has the settings under which it was decided. With
      // an older min.insync.replicas, the smaller ISR might wrongly suffice for an acknowledgement.
      return;
    }
    proposed = null;
    if (response != null && isAccepted(response)) {
      applyRoleUpdate(
          new Role.Leader(
              role.leaderEpoch(),
              response.partitionEpoch(),
              response.isr(),
              role.replicas(),
              role.adding()),
          nowNanos);
      return;
    }
    hasUnknownOutcome |= response == null || mayMeanPartitionChanged(response);
    if (!hasUnknownOutcome) {
      possiblyAddedToIsr.clear();
    }
    notBeforeNanos = nowNanos + (FIRST_PAUSE_NANOS << Math.min(refusals++, MAX_BACKOFF_DOUBLINGS));
  }

  private boolean isAccepted(IsrResponse response) {
    return response.error() == Errors.NONE
        && response.leaderEpoch() == role.leaderEpoch()
        && response.partitionEpoch() > role.partitionEpoch();
  }

  /**
   * Whether a refusal may mean that the partition has changed since the proposal was made, perhaps
   * through an earlier proposal of unknown outcome.
   */
  private static boolean mayMeanPartitionChanged(IsrResponse response) {
    return switch (response.error()) {
      case INELIGIBLE_REPLICA,
          OPERATION_NOT_ATTEMPTED,
          THROTTLING_QUOTA_EXCEEDED,
          KAFKA_STORAGE_ERROR,
          NOT_CONTROLLER,
          STALE_BROKER_EPOCH,
          INVALID_REQUEST ->
          false;
      default -> true;
    };
  }
}
