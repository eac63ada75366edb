package io.barnabas.metadata;

import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The state of one partition.
 *
 * @param replicas the assigned replicas, the preferred leader first; those that are being added and
 *     those that are being removed are among them
 * @param directories the log directory of each replica, in their order; {@link #UNASSIGNED} where
 *     it is not known, as for a replica that is not intact
 * @param isr the in-sync replicas; never empty once the partition had one
 * @param elr the eligible leader replicas (KIP-966): out of the ISR, yet known to hold all that was
 *     acknowledged; none is in the ISR
 * @param lastKnownElr the last leader, kept while ISR and ELR are both gone
 * @param removingReplicas the replicas that a reassignment removes when it is complete
 * @param leader the leading broker, or {@link #NO_LEADER}
 * @param leaderEpoch grows with each change of the leader, and whenever the leader must begin anew
 * @param partitionEpoch grows with each change
 * @param replicaStates of the replicas whose health has ever changed, in the order of the replicas
 * @param trust whether an election may rely on the ISR and the ELR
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
  /** In place of a leader while there is none. */
  public static final int NO_LEADER = -1;

  /** In place of a directory that is not known. */
  public static final Uuid UNASSIGNED = Uuid.ZERO_UUID;

  /**
   * So many leader epochs are left out when a replica leads that may lack acknowledged records. A
   * log with later epochs than the metadata knows may still come back, and must not pass for one
   * that agrees with the new records.
   */
  public static final int SKIPPED_EPOCHS = 1_000;

  /** Copies the lists. Equal ones share one copy, as there may be a hundred thousand of them. */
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

  /** A partition that is not being reassigned, in directories that are not known. */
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
   * How many replicas must be in sync for records to be acknowledged with acks=all; leaders and the
   * controller go by the same number. Replicas that a reassignment adds do not count until it is
   * complete. Otherwise a partition would take no records while they copy its log.
   */
  public static int enoughInSync(
      int minInsyncReplicas, List<Integer> replicas, List<Integer> adding) {
    return Math.max(1, Math.min(minInsyncReplicas, replicas.size() - adding.size()));
  }

  /** Whether replicas are being added or removed. */
  public boolean isReassigning() {
    return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
  }

  /** The same, led in this way. */
  public PartitionImage led(MetadataRecord.LeaderAndIsr state) {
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

  /** The same with other directories and facts about recovery. */
  PartitionImage with(List<Uuid> newDirectories, List<ReplicaState> states, IsrTrust newTrust) {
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

  /** The replicas' directories as a partition keeps them: an empty list if none is known. */
  public static List<Uuid> unlessAllUnknown(Collection<Uuid> directories) {
    return directories.stream().allMatch(UNASSIGNED::equals) ? List.of() : List.copyOf(directories);
  }

  /** The change to a higher leader epoch, under the same leader. */
  public MetadataRecord.LeaderAndIsr inEpoch(int partition, int epoch) {
    return new MetadataRecord.LeaderAndIsr(
        partition, leader, isr, elr, epoch, partitionEpoch + 1, trust);
  }

  /** Where a replica keeps its data, as far as it is known. */
  public Uuid directoryOf(int broker) {
    int place = replicas.indexOf(broker);
    return place < 0 || place >= directories.size() ? UNASSIGNED : directories.get(place);
  }

  /** Whether a replica is in the ISR or the ELR, so that an election may rely on its records. */
  public boolean isReliedOn(int broker) {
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

  /** As {@link ReplicaHealth#needsRepair}. */
  public boolean needsRepair(int broker) {
    return healthOf(broker).needsRepair();
  }

  /** The version that a broker's report about its replica names. */
  public ReplicaVersion versionOf(int broker) {
    return new ReplicaVersion(stateOf(broker).generation(), leaderEpoch);
  }

  /** Whether the controller has left a replica's health alone since a version. */
  public boolean isCurrent(int broker, ReplicaVersion version) {
    return stateOf(broker).generation() == version.generation()
        && !LegacyRecoveryCodec.mayBeMarkedAgain(this, broker, version);
  }

  /**
   * Whether the leader must have all records that were acknowledged in a leader epoch: no unclean
   * election and no restore has followed it.
   */
  public boolean isCleanSince(int epoch) {
    return epoch >= trust.uncleanEpoch() && !LegacyRecoveryCodec.hasSkippedEpochs(this, epoch);
  }

  /**
   * As {@link #isCleanSince}, for a decision that deletes files. The epoch is that of a log, which
   * may be newer than restored metadata.
   */
  public boolean isCertainlyCleanSince(int epoch) {
    return isCleanSince(epoch) && !LegacyRecoveryCodec.mayHaveSkippedEpochs(this, epoch);
  }

  /** Whether the change from an earlier state has elected a replica that is known to be damaged. */
  public boolean acceptsLossOf(PartitionImage before) {
    return healthOf(leader) == ReplicaHealth.LOSS_ACCEPTED
        && before.healthOf(leader) != ReplicaHealth.LOSS_ACCEPTED;
  }
}
