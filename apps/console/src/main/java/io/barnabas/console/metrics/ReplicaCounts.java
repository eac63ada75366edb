package io.barnabas.console.metrics;

import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.ReplicationHealth;
import java.util.List;
import java.util.Optional;

/**
 * Counts a node's replicas, the partitions that it leads, and how many of those are
 * under-replicated, below or at {@code min.insync.replicas}.
 */
record ReplicaCounts(
    int replicas, int led, long underReplicated, long underMinimum, long atMinimum) {
  static ReplicaCounts of(List<Replica> all) {
    return of(
        all.size(), all.stream().map(ReplicationHealth::of).flatMap(Optional::stream).toList());
  }

  static ReplicaCounts of(int replicas, List<ReplicationHealth> led) {
    return new ReplicaCounts(
        replicas,
        led.size(),
        led.stream().filter(ReplicationHealth::isUnderReplicated).count(),
        led.stream().filter(ReplicationHealth::isUnderMinIsr).count(),
        led.stream().filter(ReplicationHealth::isAtMinIsr).count());
  }
}
