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
 * One leadership of a partition: the progress of its followers, the in-sync replicas, and the
 * present proposal to change them. Guarded by the replica's lock.
 *
 * <p>The high watermark counts every replica that may be in the ISR: those in the cluster metadata,
 * and proposed ones until it is certain that the proposal has failed.
 */
public final class LeaderState {
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MOST_DOUBLINGS = 5;

  private final TopicIdPartition id;
  private final int nodeId;
  private final long epochStart;
  private final Map<Integer, FollowerProgress> followers = new HashMap<>();
  private final Set<Integer> perhapsAdded = new HashSet<>();
  private Role.Leader role;
  private @Nullable IsrProposal proposed;

  /** Whether an earlier proposal of unknown outcome may still take effect. */
  private boolean doubtful;

  private int refusals;
  private long notBeforeNanos;

  public LeaderState(
      TopicIdPartition id, int nodeId, Role.Leader role, long epochStart, long nowNanos) {
    this.id = id;
    this.nodeId = nodeId;
    this.role = role;
    this.epochStart = epochStart;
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

  /** The offset at which this leadership begins. */
  public long epochStart() {
    return epochStart;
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
   * Called if the replica was reopened during this leadership. A proposal from before may still
   * take effect, for any of the other replicas.
   */
  public void doubtOthers() {
    doubtful = true;
    perhapsAdded.addAll(role.replicas());
    perhapsAdded.removeAll(role.isr());
  }

  /** Takes a newer state of the same leadership. */
  public void changed(Role.Leader newer, long nowNanos) {
    boolean decided = newer.partitionEpoch() > role.partitionEpoch();
    followers.forEach((replica, follower) -> {
      if (newer.isr().contains(replica) && !role.isr().contains(replica)) {
        follower.joinedIsr(nowNanos);
      }
    });
    role = newer;
    if (decided) {
      // A proposal for an earlier state is refused from now on, unless this state contains it.
      proposed = null;
      doubtful = false;
      refusals = 0;
      notBeforeNanos = nowNanos;
      perhapsAdded.clear();
    }
    addFollowers(nowNanos);
  }

  /**
   * The lowest durable end of all replicas that may be in the ISR.
   *
   * @param ownEnd the durable end of this node
   * @return -1 if one of the ends is unknown
   */
  public long replicatedEnd(long ownEnd) {
    long least = ownEnd;
    for (int replica : role.isr()) {
      least = Math.min(least, endOf(replica, ownEnd));
    }
    for (int replica : perhapsAdded) {
      least = Math.min(least, endOf(replica, ownEnd));
    }
    return least;
  }

  /**
   * The lowest log start of all replicas that may lead next. No election can bring back records
   * below it.
   *
   * @param ownStart the start of this node's log
   * @return -1 if one of the starts is unknown
   */
  public long deletedTo(long ownStart) {
    long least = ownStart;
    for (Map.Entry<Integer, FollowerProgress> each : followers.entrySet()) {
      if (role.isr().contains(each.getKey()) || perhapsAdded.contains(each.getKey())) {
        least = Math.min(least, each.getValue().logStart());
      }
    }
    return least;
  }

  private long endOf(int replica, long ownEnd) {
    if (replica == nodeId) {
      return ownEnd;
    }
    FollowerProgress follower = followers.get(replica);
    return follower == null ? -1 : follower.flushedEnd();
  }

  /** As {@link FollowerProgress#asksAgain}. */
  public boolean asksAgain(int replica, long offset, boolean responded, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null && follower.asksAgain(offset, responded, nowNanos);
  }

  /** Notes a follower's fetch. Returns false if the broker is no follower. */
  public boolean fetched(int replica, LogBounds log, long brokerEpoch, long logEnd, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    if (follower == null) {
      return false;
    }
    follower.fetched(log, brokerEpoch, logEnd, nowNanos);
    return true;
  }

  /** Notes the log end after an append. Returns whether a follower still has all records. */
  public boolean appended(long logEnd, long nowNanos) {
    boolean someHaveAll = false;
    for (FollowerProgress follower : followers.values()) {
      someHaveAll |= follower.leaderAppended(logEnd, nowNanos);
    }
    return someHaveAll;
  }

  /** The in-sync follower that has an offset; of several the one with the longest log. */
  public OptionalInt furthestFollower(Set<Integer> among, long offset) {
    return role.isr().stream()
        .filter(among::contains)
        .filter(replica ->
            Optional.ofNullable(followers.get(replica)).stream()
                .anyMatch(follower -> follower.has(offset)))
        .max(Comparator.comparingLong(replica -> endOf(replica, -1)))
        .stream()
        .mapToInt(Integer::intValue)
        .findFirst();
  }

  /**
   * The proposal to add a follower that has caught up. It must first have deleted the records that
   * were deleted here, because it could lead next.
   *
   * @param own the leader's log start and high watermark
   * @param eligible whether a broker with this epoch may be in the ISR
   */
  public Optional<IsrProposal> expansion(
      int replica, LogBounds own, long nowNanos, Eligible eligible, IntToLongFunction epochs) {
    FollowerProgress follower = followers.get(replica);
    if (follower == null
        || role.isr().contains(replica)
        || !mayPropose(nowNanos)
        || follower.flushedEnd() < Math.max(own.end(), epochStart)
        || follower.logStart() < own.start()
        || !eligible.test(replica, follower.brokerEpoch())) {
      return Optional.empty();
    }
    List<Integer> isr = new ArrayList<>(role.isr());
    isr.add(replica);
    return Optional.of(propose(isr, List.of(), epochs));
  }

  /**
   * Whether a follower should rather be out of sync: it has refused records recently, as with a
   * full disk, and would soon delay all producers again. Enough replicas for acks=all must remain
   * in sync, and at least two, because the disks of a cluster tend to fill up together.
   */
  public boolean canSpare(int replica, int minInsyncReplicas, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null
        && follower.refusedLately(nowNanos)
        && takers(replica, nowNanos).size() >= Math.max(2, role.enough(minInsyncReplicas));
  }

  /** The other in-sync replicas that accept records, including this node. */
  private List<Integer> takers(int replica, long nowNanos) {
    return role.isr().stream().filter(r -> r != replica && !refuses(r, nowNanos)).toList();
  }

  private boolean refuses(int replica, long nowNanos) {
    FollowerProgress follower = followers.get(replica);
    return follower != null && follower.refuses(nowNanos);
  }

  /**
   * The proposal to remove a follower that refuses records. Another follower must have accepted
   * them; otherwise the fault may be in the records that the leader sends.
   */
  public Optional<IsrProposal> reduction(int replica, long nowNanos, IntToLongFunction epochs) {
    FollowerProgress follower = followers.get(replica);
    if (follower == null
        || !role.isr().contains(replica)
        || !mayPropose(nowNanos)
        || !follower.refuses(nowNanos)
        || takers(replica, nowNanos).stream()
            .noneMatch(r -> endOf(r, -1) > follower.flushedEnd())) {
      return Optional.empty();
    }
    List<Integer> isr = role.isr().stream().filter(r -> r != replica).toList();
    return Optional.of(propose(isr, List.of(follower.whyStuck(replica, nowNanos)), epochs));
  }

  /** Whether a broker may be in the ISR. */
  @FunctionalInterface
  public interface Eligible {
    boolean test(int broker, long brokerEpoch);
  }

  /** Whether a replica may be in the ISR because a proposal's outcome is unknown. */
  public boolean isInDoubt() {
    return !perhapsAdded.isEmpty();
  }

  /**
   * The proposal to keep everything as it is, if there is a doubt. If it is accepted, or refused
   * because the partition has changed, then no earlier proposal can take effect any more. After any
   * other refusal the doubt remains.
   */
  public Optional<IsrProposal> barrier(long nowNanos, IntToLongFunction epochs) {
    return isInDoubt() && mayPropose(nowNanos)
        ? Optional.of(propose(role.isr(), List.of(), epochs))
        : Optional.empty();
  }

  /**
   * The proposal to remove in-sync replicas that have lagged for too long; otherwise as {@link
   * #barrier}.
   */
  public Optional<IsrProposal> shrinking(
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
        removals.add(follower.whyBehind(replica, logEnd, nowNanos, lagNanos));
      }
    }
    return removals.isEmpty()
        ? barrier(nowNanos, epochs)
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
        perhapsAdded.add(replica);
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
   * Takes the outcome of a proposal. An accepted proposal that removes a replica only takes effect
   * with {@link #changed}.
   *
   * @param response null if the outcome is unknown
   */
  public void responded(IsrProposal proposal, @Nullable IsrResponse response, long nowNanos) {
    if (!proposal.equals(proposed)) {
      return;
    }
    if (response != null && isCarriedOut(response) && !response.isr().containsAll(role.isr())) {
      // The image with this change also has the settings under which it was decided. With an older
      // min.insync.replicas, too few replicas might suffice for an acknowledgement.
      return;
    }
    proposed = null;
    if (response != null && isCarriedOut(response)) {
      changed(
          new Role.Leader(
              role.leaderEpoch(),
              response.partitionEpoch(),
              response.isr(),
              role.replicas(),
              role.adding()),
          nowNanos);
      return;
    }
    doubtful |= response == null || isOutdated(response);
    if (!doubtful) {
      perhapsAdded.clear();
    }
    notBeforeNanos = nowNanos + (FIRST_PAUSE_NANOS << Math.min(refusals++, MOST_DOUBLINGS));
  }

  private boolean isCarriedOut(IsrResponse response) {
    return response.error() == Errors.NONE
        && response.leaderEpoch() == role.leaderEpoch()
        && response.partitionEpoch() > role.partitionEpoch();
  }

  /** Whether the partition has changed since, perhaps by a proposal of unknown outcome. */
  private static boolean isOutdated(IsrResponse response) {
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
