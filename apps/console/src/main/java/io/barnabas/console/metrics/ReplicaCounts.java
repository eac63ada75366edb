package io.barnabas.console.metrics;

import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicationHealth;
import java.util.List;
import java.util.Optional;

/** Counts the replicas of a node, and the partitions that it leads by their state. */
final class ReplicaCounts {
  int replicas;
  int led;
  int underReplicated;
  int underMinimum;
  int atMinimum;

  static ReplicaCounts of(List<Replica> all) {
    ReplicaCounts counts = new ReplicaCounts();
    for (Replica replica : all) {
      counts.add(ReplicationHealth.of(replica));
    }
    return counts;
  }

  /**
   * Counts one replica.
   *
   * @param ofLeader empty if the replica does not lead
   */
  void add(Optional<ReplicationHealth> ofLeader) {
    replicas++;
    if (ofLeader.isPresent()) {
      led++;
      underReplicated += ofLeader.get().isUnderReplicated() ? 1 : 0;
      underMinimum += ofLeader.get().isUnderMinimum() ? 1 : 0;
      atMinimum += ofLeader.get().isAtMinimum() ? 1 : 0;
    }
  }
}
