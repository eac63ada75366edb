package io.barnabas.replica.isr;

import io.barnabas.metadata.PartitionImage;
import java.util.List;

/** This node's role in a partition, leader or follower, as the controller has decided it. */
public sealed interface Role {
  int leaderEpoch();

  int partitionEpoch();

  /** Describes the role for a log line, as the words that follow the partition's name. */
  String describe();

  /**
   * The role of the node that leads the partition.
   *
   * @param isr the ISR in the metadata, including this node
   * @param replicas all assigned replicas
   * @param adding the replicas that a reassignment is adding
   */
  record Leader(
      int leaderEpoch,
      int partitionEpoch,
      List<Integer> isr,
      List<Integer> replicas,
      List<Integer> adding)
      implements Role {
    @Override
    public String describe() {
      return "is led here in epoch %s, partition epoch %s: ISR %s of %s"
          .formatted(leaderEpoch, partitionEpoch, isr, replicas);
    }

    /**
     * Returns the size of the ISR that acks=all requires. That is {@code min.insync.replicas},
     * limited by the number of replicas.
     */
    public int effectiveMinIsr(int minInsyncReplicas) {
      return PartitionImage.effectiveMinIsr(minInsyncReplicas, replicas, adding);
    }

    /** Whether the ISR is large enough for acks=all. */
    public boolean meetsMinIsr(int minInsyncReplicas) {
      return isr.size() >= effectiveMinIsr(minInsyncReplicas);
    }
  }

  /**
   * The role of a node that has a replica of the partition but does not lead it.
   *
   * @param leader the broker to fetch from, or {@link PartitionImage#NO_LEADER}
   * @param inSync whether the metadata has this node in the ISR
   */
  record Follower(int leader, int leaderEpoch, int partitionEpoch, boolean inSync) implements Role {
    /** Returns the role of a follower that has no leader to fetch from and is not in the ISR. */
    public static Follower withoutLeader(int leaderEpoch, int partitionEpoch) {
      return new Follower(PartitionImage.NO_LEADER, leaderEpoch, partitionEpoch, false);
    }

    @Override
    public String describe() {
      return "%s in epoch %s, partition epoch %s"
          .formatted(
              leader == PartitionImage.NO_LEADER ? "follows no leader" : "follows node " + leader,
              leaderEpoch,
              partitionEpoch);
    }
  }

  /**
   * Derives a node's role from a partition's metadata.
   *
   * @param isRegistered whether the image has the registration of the running process. If not, the
   *     image describes the process before the restart, which may have had records that this one
   *     lacks. The node then neither leads nor follows, because leading in the same epoch would
   *     assign those offsets again
   */
  static Role of(PartitionImage partition, int nodeId, boolean isRegistered) {
    if (partition.leader() == nodeId && isRegistered) {
      return new Leader(
          partition.leaderEpoch(),
          partition.partitionEpoch(),
          partition.isr(),
          partition.replicas(),
          partition.addingReplicas());
    }
    int leader =
        isRegistered && partition.leader() != nodeId
            ? partition.leader()
            : PartitionImage.NO_LEADER;
    return new Follower(
        leader,
        partition.leaderEpoch(),
        partition.partitionEpoch(),
        partition.isr().contains(nodeId));
  }

  /**
   * Whether consumers may read from a replica in this role: the leader, or an in-sync follower that
   * has a leader. A follower outside the ISR would keep them waiting.
   */
  default boolean isReadable() {
    return switch (this) {
      case Leader _ -> true;
      case Follower follower -> follower.inSync() && follower.leader() != PartitionImage.NO_LEADER;
    };
  }

  default boolean isBefore(Role other) {
    return !isAfter(other) && !equals(other);
  }

  default boolean isAfter(Role other) {
    return other.leaderEpoch() < leaderEpoch()
        || (other.leaderEpoch() == leaderEpoch() && other.partitionEpoch() < partitionEpoch());
  }
}
