package io.barnabas.replica.manager;

import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicationState;
import io.barnabas.replica.isr.Role;
import java.util.Optional;

/**
 * The replica counts of a partition that this node leads, for metrics and health checks.
 *
 * @param replicas the number of assigned replicas, without those that a reassignment is still
 *     adding
 * @param inSync the size of the ISR, including the leader
 * @param needed the size of the ISR that acks=all requires
 * @param preferred the broker ID of the preferred leader
 */
public record ReplicationHealth(int replicas, int inSync, int needed, int preferred) {

  /**
   * Returns the replica counts of a partition, or empty if this node does not lead it. It never
   * blocks.
   */
  public static Optional<ReplicationHealth> of(Replica replica) {
    ReplicationState replication = replica.replication();
    if (!(replication.role() instanceof Role.Leader leader)) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplicationHealth(
            leader.replicas().size() - leader.adding().size(),
            leader.isr().size(),
            leader.effectiveMinIsr(replication.minInsyncReplicas()),
            leader.replicas().getFirst()));
  }

  public boolean isUnderReplicated() {
    return inSync < replicas;
  }

  /**
   * Whether the ISR is smaller than {@code min.insync.replicas}, so that producers with acks=all
   * are refused.
   */
  public boolean isUnderMinIsr() {
    return inSync < needed;
  }

  /**
   * Whether the ISR has exactly its minimum size, so that producers with acks=all are refused if
   * one more replica leaves it.
   */
  public boolean isAtMinIsr() {
    return inSync == needed;
  }
}
