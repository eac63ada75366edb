package io.barnabas.replica.isr;

import io.barnabas.metadata.PartitionImage;
import java.util.List;

/** The role of this node in a partition, as the cluster has decided. */
public sealed interface Role {
  int leaderEpoch();

  int partitionEpoch();

  /** A description for the log output, which follows the name of the partition. */
  String inWords();

  /**
   * This node leads the partition.
   *
   * @param isr the in-sync replicas in the cluster metadata, including this node
   * @param replicas all assigned replicas
   * @param adding the replicas that a reassignment adds
   */
  record Leader(
      int leaderEpoch,
      int partitionEpoch,
      List<Integer> isr,
      List<Integer> replicas,
      List<Integer> adding)
      implements Role {
    @Override
    public String inWords() {
      return "is led here in epoch %s, partition epoch %s: ISR %s of %s"
          .formatted(leaderEpoch, partitionEpoch, isr, replicas);
    }

    /** The number of in-sync replicas that acks=all requires. */
    public int enough(int minInsyncReplicas) {
      return PartitionImage.enoughInSync(minInsyncReplicas, replicas, adding);
    }

    /** Whether enough replicas are in sync for acks=all. */
    public boolean suffices(int minInsyncReplicas) {
      return isr.size() >= enough(minInsyncReplicas);
    }
  }

  /**
   * This node does not lead the partition.
   *
   * @param leader the node to follow; {@link PartitionImage#NO_LEADER} if there is none
   * @param inSync whether this node is in the ISR, by the cluster metadata
   */
  record Follower(int leader, int leaderEpoch, int partitionEpoch, boolean inSync) implements Role {
    /** Has no leader to follow. */
    public static Follower ofNobody(int leaderEpoch, int partitionEpoch) {
      return new Follower(PartitionImage.NO_LEADER, leaderEpoch, partitionEpoch, false);
    }

    @Override
    public String inWords() {
      return "%s in epoch %s, partition epoch %s"
          .formatted(
              leader == PartitionImage.NO_LEADER ? "follows no leader" : "follows node " + leader,
              leaderEpoch,
              partitionEpoch);
    }
  }

  /**
   * The role of a node in a partition.
   *
   * @param member whether the image has the registration of this start of the node. Otherwise the
   *     image describes the previous start, which may have had records that this one lacks. If the
   *     node continued to lead in the same epoch, it would assign their offsets again
   */
  static Role of(PartitionImage partition, int nodeId, boolean member) {
    if (partition.leader() == nodeId && member) {
      return new Leader(
          partition.leaderEpoch(),
          partition.partitionEpoch(),
          partition.isr(),
          partition.replicas(),
          partition.addingReplicas());
    }
    int leader =
        member && partition.leader() != nodeId ? partition.leader() : PartitionImage.NO_LEADER;
    return new Follower(
        leader,
        partition.leaderEpoch(),
        partition.partitionEpoch(),
        partition.isr().contains(nodeId));
  }

  /** Whether consumers may read here. A follower that is out of sync would keep them waiting. */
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
