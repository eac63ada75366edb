package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.CurrentAssignment.State;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.FencedMemberEpochException;

/**
 * Computes the next step of a consumer group member from its current assignment towards its target
 * assignment.
 *
 * @param group the group, with the member in its current state
 * @param subscribed tests whether the member subscribes to a partition's topic
 */
record Reconciliation(
    ConsumerGroup group, ConsumerMember member, Predicate<PartitionId> subscribed) {

  /**
   * Returns the member's current assignment after this heartbeat, which may be unchanged.
   *
   * @throws FencedMemberEpochException if the member's stored state is unknown to this release, so
   *     that it must rejoin
   */
  CurrentAssignment<PartitionId> next() {
    CurrentAssignment<PartitionId> now = member.current();
    return switch (now.state()) {
      case STABLE ->
          now.epoch() == group.assignmentEpoch() && hasOnlySubscribedPartitions()
              ? now
              : stepTowardsTarget();
      case UNREVOKED ->
          member.ownedPartitions().hasRevoked(now.revoking().keySet()) ? stepTowardsTarget() : now;
      case UNRELEASED -> stepTowardsTarget();
      case UNKNOWN -> {
        if (!member.ownedPartitions().isFinal()) {
          throw new FencedMemberEpochException(
              "The consumer group member is in a unknown state. "
                  + "The member must abandon all its partitions and rejoin.");
        }
        yield stepTowardsTarget();
      }
    };
  }

  private boolean hasOnlySubscribedPartitions() {
    return member.current().assigned().keySet().stream().allMatch(subscribed);
  }

  /**
   * Returns whether a partition must be sent to the member again before it is revoked, because the
   * member may have missed its assignment.
   */
  private boolean mustResendBeforeRevoking(PartitionId partition) {
    return subscribed.test(partition)
        && member.ownedPartitions().mayHaveMissedAssignmentOf(partition);
  }

  private CurrentAssignment<PartitionId> stepTowardsTarget() {
    CurrentAssignment<PartitionId> now = member.current();
    int epoch = group.assignmentEpoch();
    Set<PartitionId> target = new TreeSet<>(group.targetOf(member.id()));
    target.removeIf(subscribed.negate());
    CurrentAssignment<PartitionId> next =
        now.stepTowards(
            target,
            epoch,
            member.ownedPartitions()::definitelyOwnsNoneOf,
            this::removeHeld,
            _ -> epoch);
    if (next.isRevoking()) {
      return next.revoking().keySet().stream().anyMatch(this::mustResendBeforeRevoking)
          ? now
          : next;
    }
    boolean isSameState =
        now.state() == State.STABLE || (now.state() == next.state() && now.revoking().isEmpty());
    return isSameState && now.epoch() == epoch && next.assigned().equals(now.assigned())
        ? now
        : next;
  }

  private void removeHeld(Set<PartitionId> wanted) {
    wanted.removeAll(group.heldByOthers(member.id()));
  }
}
