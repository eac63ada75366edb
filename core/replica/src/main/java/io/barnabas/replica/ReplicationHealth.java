package io.barnabas.replica;

import io.barnabas.replica.isr.Role;
import java.util.Optional;

/**
 * How well a partition that this node leads is replicated.
 *
 * @param replicas the assigned replicas, without those that a reassignment still adds
 * @param inSync the in-sync replicas, including the leader
 * @param needed the in-sync replicas that acks=all requires
 * @param preferred the preferred leader
 */
public record ReplicationHealth(int replicas, int inSync, int needed, int preferred) {

  /** Empty if this node does not lead the partition. Never waits. */
  public static Optional<ReplicationHealth> of(Replica replica) {
    ReplicationState replication = replica.replication();
    if (!(replication.role() instanceof Role.Leader leader)) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplicationHealth(
            leader.replicas().size() - leader.adding().size(),
            leader.isr().size(),
            leader.enough(replication.minInsyncReplicas()),
            leader.replicas().getFirst()));
  }

  public boolean isUnderReplicated() {
    return inSync < replicas;
  }

  /** Whether producers with acks=all are refused. */
  public boolean isUnderMinimum() {
    return inSync < needed;
  }

  /** Whether the loss of one more in-sync replica would refuse producers with acks=all. */
  public boolean isAtMinimum() {
    return inSync == needed;
  }
}
