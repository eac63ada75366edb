package io.barnabas.metadata;

import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The state of one partition in the cluster metadata.
 *
 * @param replicas the assigned replicas, the preferred leader first, including those that are being
 *     added or removed
 * @param directories the data directory of each replica, in the same order; {@link #UNASSIGNED}
 *     where it is not known, as for a replica that is not intact
 * @param isr the in-sync replicas; never empty once the partition has had one
 * @param elr the eligible leader replicas (KIP-966), which are outside the ISR but known to have
 *     all acknowledged records
 * @param lastKnownElr the last leader, kept while the ISR and the ELR are both gone
 * @param removingReplicas the replicas that a reassignment removes when it is complete
 * @param leader the leading broker, or {@link #NO_LEADER}
 * @param leaderEpoch grows with each change of the leader, and whenever the leader must discard
 *     what it knows of its followers
 * @param partitionEpoch grows with each change
 * @param replicaStates the health of the replicas whose health has ever changed, in the order of
 *     the replicas
 * @param trust how far an election may rely on the ISR and the ELR
 */
public record PartitionImage(
    List<Integer> replicas,
    List<Uuid> directories,
    List<Integer> isr,
    List<Integer> elr,
    List<Integer> lastKnownElr,
    List<Integer> addingReplicas,
    List<Integer> removingReplicas,
    int leader,
    int leaderEpoch,
    int partitionEpoch,
    List<ReplicaState> replicaStates,
    IsrTrust trust) {
  /** The leader ID of a partition that has no leader. */
  public static final int NO_LEADER = -1;

  /** The directory ID of a replica whose data directory is not known. */
  public static final Uuid UNASSIGNED = Uuid.ZERO_UUID;

  /**
   * The number of leader epochs that are skipped when a replica is elected that may lack
   * acknowledged records. A log with later epochs than the metadata knows may still return, and
   * must not be mistaken for one that agrees with the new records.
   */
  public static final int SKIPPED_EPOCHS = 1_000;

  /**
   * Copies the lists. An ISR that equals the replicas shares their list, which saves memory with a
   * hundred thousand partitions.
   */
  public PartitionImage {
    replicas = List.copyOf(replicas);
    directories = List.copyOf(directories);
    isr = isr.equals(replicas) ? replicas : List.copyOf(isr);
    elr = List.copyOf(elr);
    lastKnownElr = List.copyOf(lastKnownElr);
    addingReplicas = List.copyOf(addingReplicas);
    removingReplicas = List.copyOf(removingReplicas);
    replicaStates = List.copyOf(replicaStates);
    trust = trust.equals(IsrTrust.FULL) ? IsrTrust.FULL : trust;
  }

  /**
   * Creates the state of a partition with no reassignment, no ELR, and unknown data directories.
   */
  public PartitionImage(
      List<Integer> replicas, List<Integer> isr, int leader, int leaderEpoch, int partitionEpoch) {
    this(
        replicas,
        List.of(),
        isr,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        leader,
        leaderEpoch,
        partitionEpoch,
        List.of(),
        IsrTrust.FULL);
  }

  /**
   * Returns how many replicas must be in sync to acknowledge records with acks=all:
   * min.insync.replicas, capped at the number of replicas. Leaders and the controller both use this
   * number. Replicas that a reassignment is adding do not count, or else the partition would refuse
   * records while they copy its log.
   */
  public static int effectiveMinIsr(
      int minInsyncReplicas, List<Integer> replicas, List<Integer> adding) {
    return Math.max(1, Math.min(minInsyncReplicas, replicas.size() - adding.size()));
  }

  /** Whether replicas are being added or removed. */
  public boolean isReassigning() {
    return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
  }

  /** Returns a copy of this partition with the given leader, ISR, ELR, epochs and ISR trust. */
  public PartitionImage withLeaderAndIsr(MetadataRecord.LeaderAndIsr state) {
    return new PartitionImage(
        replicas,
        directories,
        state.isr(),
        state.elr(),
        lastKnownElr,
        addingReplicas,
        removingReplicas,
        state.leader(),
        state.leaderEpoch(),
        state.partitionEpoch(),
        replicaStates,
        state.trust());
  }

  /** Returns a copy of this partition with other directories, replica health and ISR trust. */
  PartitionImage withRecoveryState(
      List<Uuid> newDirectories, List<ReplicaState> states, IsrTrust newTrust) {
    return new PartitionImage(
        replicas,
        newDirectories,
        isr,
        elr,
        lastKnownElr,
        addingReplicas,
        removingReplicas,
        leader,
        leaderEpoch,
        partitionEpoch,
        states,
        newTrust);
  }

  /**
   * Returns the replicas' directories in the form that a partition stores: an empty list if all are
   * unassigned.
   */
  public static List<Uuid> emptyIfAllUnassigned(Collection<Uuid> directories) {
    return directories.stream().allMatch(UNASSIGNED::equals) ? List.of() : List.copyOf(directories);
  }

  /**
   * Returns the change that raises this partition's leader epoch to the given value, and keeps its
   * leader and ISR.
   */
  public MetadataRecord.LeaderAndIsr changeToLeaderEpoch(int partition, int epoch) {
    return new MetadataRecord.LeaderAndIsr(
        partition, leader, isr, elr, epoch, partitionEpoch + 1, trust);
  }

  /**
   * Returns the ID of the data directory that holds a broker's replica, or {@link #UNASSIGNED} if
   * it is not known.
   */
  public Uuid directoryOf(int broker) {
    int place = replicas.indexOf(broker);
    return place < 0 || place >= directories.size() ? UNASSIGNED : directories.get(place);
  }

  /** Whether a replica is in the ISR or the ELR, so that an election may rely on its records. */
  public boolean isInIsrOrElr(int broker) {
    return isr.contains(broker) || elr.contains(broker);
  }

  public ReplicaState stateOf(int broker) {
    for (ReplicaState state : replicaStates) {
      if (state.broker() == broker) {
        return state;
      }
    }
    return ReplicaState.initial(broker);
  }

  public ReplicaHealth healthOf(int broker) {
    return stateOf(broker).health();
  }

  /**
   * Returns whether a broker's replica is corrupt or superseded, and so must be repaired or copied
   * again before it may lead or join the ISR.
   */
  public boolean needsRepair(int broker) {
    return healthOf(broker).needsRepair();
  }

  /**
   * Returns the current generation of a broker's replica and the leader epoch, which the broker
   * includes when it reports the replica's health.
   */
  public ReplicaVersion versionOf(int broker) {
    return new ReplicaVersion(stateOf(broker).generation(), leaderEpoch);
  }

  /** Returns whether the controller has not changed a replica's health since the given version. */
  public boolean isCurrent(int broker, ReplicaVersion version) {
    return stateOf(broker).generation() == version.generation()
        && !LegacyRecoveryCodec.mayBeMarkedAgain(this, broker, version);
  }

  /**
   * Returns whether no unclean election or restore has happened since a leader epoch, so that the
   * leader must have all records that were acknowledged in that epoch.
   */
  public boolean isCleanSince(int epoch) {
    return epoch >= trust.uncleanEpoch() && !LegacyRecoveryCodec.hasSkippedEpochs(this, epoch);
  }

  /**
   * Returns whether it is certain that no unclean election or restore has happened since a leader
   * epoch. This stricter test is for decisions that delete files, where the epoch comes from a log
   * and may be newer than restored metadata.
   */
  public boolean isCertainlyCleanSince(int epoch) {
    return isCleanSince(epoch) && !LegacyRecoveryCodec.mayHaveSkippedEpochs(this, epoch);
  }

  /**
   * Returns whether the change from the given earlier state to this one has elected a replica that
   * is known to be damaged.
   */
  public boolean acceptsLossOf(PartitionImage before) {
    return healthOf(leader) == ReplicaHealth.LOSS_ACCEPTED
        && before.healthOf(leader) != ReplicaHealth.LOSS_ACCEPTED;
  }
}
