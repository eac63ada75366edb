package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks which partitions a member of a consumer group has reported as owned. It is kept only in
 * memory, and lost when the coordinator changes.
 *
 * <p>A response may be lost or processed late, so a member may still take partitions that an
 * earlier response gave it. Partitions therefore count as revoked only if one of these holds:
 *
 * <ul>
 *   <li>The member has received the revocation, which a heartbeat with omitted fields shows, and
 *       has since reported without them.
 *   <li>It has reported by joining, after which it ignores earlier responses.
 *   <li>It no longer reports partitions that it reported before, which only a received revocation
 *       explains.
 * </ul>
 *
 * <p>One gap remains, as in Apache Kafka: a full heartbeat omits partitions that the member is
 * still taking over. A member sends one after any error, and so after most changes of the
 * coordinator.
 *
 * @param owned the partitions in the last report since the latest change of the assignment; empty
 *     if there was no such report
 * @param previouslyOwned the partitions in the last report before that change
 * @param hasReceivedAssignment whether the member has received its latest assignment
 * @param isFinal whether the member ignores all earlier responses
 * @param hasSentHeartbeat whether this coordinator has had a heartbeat from the member. Until then,
 *     the member's last report may be lost with the previous coordinator
 */
public record OwnedPartitions(
    Optional<Set<PartitionId>> owned,
    Set<PartitionId> previouslyOwned,
    boolean hasReceivedAssignment,
    boolean isFinal,
    boolean hasSentHeartbeat) {
  /** The state of a member that has not reported its owned partitions yet. */
  public static final OwnedPartitions NONE =
      new OwnedPartitions(Optional.empty(), Set.of(), false, false, false);

  /**
   * Returns the state of a member that has just joined: it owns exactly these partitions, and
   * ignores earlier responses.
   */
  static OwnedPartitions only(Set<PartitionId> owned) {
    return new OwnedPartitions(Optional.of(owned), Set.of(), true, true, true);
  }

  /**
   * Returns the state after a heartbeat, which may report owned partitions. A heartbeat that omits
   * fields shows that the member has received the last response.
   */
  OwnedPartitions afterHeartbeat(Optional<Set<PartitionId>> says, boolean saysAll) {
    return new OwnedPartitions(
        says.or(this::owned), previouslyOwned, hasReceivedAssignment || !saysAll, false, true);
  }

  /**
   * Returns the state after the member's assignment has changed. Earlier reports do not reflect the
   * change, and the member may not have received it yet.
   */
  OwnedPartitions afterAssignmentChange() {
    return new OwnedPartitions(
        Optional.empty(), owned.orElse(previouslyOwned), false, false, hasSentHeartbeat);
  }

  private boolean reportsNoneOf(Set<PartitionId> partitions) {
    return owned.isPresent() && partitions.stream().noneMatch(owned.get()::contains);
  }

  /** Returns whether the member is known to have revoked all these partitions. */
  boolean hasRevoked(Set<PartitionId> partitions) {
    return (hasReceivedAssignment || previouslyOwned.containsAll(partitions))
        && reportsNoneOf(partitions);
  }

  /**
   * Returns whether the member does not report an assigned partition, and may have missed the
   * response that assigned it. If that partition were revoked now, the member's assignment would
   * equal its last report, and it would never report again.
   */
  boolean mayHaveMissedAssignmentOf(PartitionId partition) {
    return !hasReceivedAssignment && reportsNoneOf(Set.of(partition));
  }

  /**
   * Returns whether the member owns none of these partitions, and cannot still take any from an
   * earlier response.
   */
  boolean definitelyOwnsNoneOf(Set<PartitionId> partitions) {
    return isFinal && reportsNoneOf(partitions);
  }
}
