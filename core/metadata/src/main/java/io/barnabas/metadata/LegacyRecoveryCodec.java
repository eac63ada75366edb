package io.barnabas.metadata;

import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Translates replica health and the other recovery facts to and from the special values that
 * represent them below level 4 of {@code barnabas.version}. No other class of the metadata knows
 * these values.
 *
 * <table>
 * <tr><th>fact<th>special value
 * <tr><td>CORRUPT or SUPERSEDED<td>the replica's directory is {@link #LOST}
 * <tr><td>LOSS_ACCEPTED<td>after skipped leader epochs, the only member of the ISR has no
 * directory, and all other replicas are lost
 * <tr><td>OLDER_FILES<td>a flag
 * <tr><td>ALL_REPLICAS<td>that flag, while the ISR equals the replicas
 * <tr><td>a new generation, or an unclean election<td>skipped leader epochs
 * </table>
 *
 * <p>Crashed replicas have no special value, so they are not compared below that level.
 */
public final class LegacyRecoveryCodec {
  /** Kafka's ID for a directory that is lost. */
  private static final Uuid LOST = Uuid.ONE_UUID;

  private LegacyRecoveryCodec() {}

  /**
   * Returns the replicas' directory IDs as they are stored, with Kafka's "lost" ID for each replica
   * that needs a repair.
   */
  static List<Uuid> directories(PartitionImage state) {
    if (state.replicaStates().isEmpty()
        || state.replicaStates().stream().allMatch(it -> it.health() == ReplicaHealth.INTACT)) {
      return state.directories();
    }
    return state.replicas().stream()
        .map(broker -> state.needsRepair(broker) ? LOST : state.directoryOf(broker))
        .toList();
  }

  /**
   * Converts the stored "may have older files" flag to a trust value. Whether all replicas must be
   * compared cannot be told from the flag alone.
   */
  static IsrTrust trust(boolean flag) {
    return flag ? IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES) : IsrTrust.FULL;
  }

  /**
   * Returns a stored partition with its legacy special values replaced by the explicit replica
   * health and ISR trust that they represent.
   */
  static PartitionImage decode(PartitionImage stored) {
    List<ReplicaState> states = new ArrayList<>();
    for (int broker : stored.replicas()) {
      if (stored.directoryOf(broker).equals(LOST)) {
        states.add(new ReplicaState(broker, ReplicaHealth.CORRUPT, 0));
      } else if (isLossAccepted(stored, broker)) {
        states.add(new ReplicaState(broker, ReplicaHealth.LOSS_ACCEPTED, 0));
      }
    }
    if (states.isEmpty() && !stored.trust().mayHaveOlderFiles()) {
      return stored;
    }
    boolean areAllCompared =
        stored.trust().mayHaveOlderFiles()
            && stored.replicas().size() > 1
            && stored.isr().equals(stored.replicas());
    return stored.withRecoveryState(
        states.isEmpty()
            ? stored.directories()
            : PartitionImage.emptyIfAllUnassigned(
                stored.directories().stream()
                    .map(each -> each.equals(LOST) ? PartitionImage.UNASSIGNED : each)
                    .toList()),
        states,
        areAllCompared ? IsrTrust.FULL.with(IsrTrust.Comparison.ALL_REPLICAS) : stored.trust());
  }

  private static boolean isLossAccepted(PartitionImage stored, int broker) {
    return hasSkippedEpochs(stored, 0)
        && !stored.directories().isEmpty()
        && stored.directoryOf(broker).equals(PartitionImage.UNASSIGNED)
        && stored.isr().equals(List.of(broker))
        && stored.elr().isEmpty()
        && stored.replicas().stream()
            .allMatch(other -> other == broker || stored.directoryOf(other).equals(LOST));
  }

  /**
   * Returns the partition as a node would read it back from a snapshot below feature level 4.
   * Images keep this form, so that all nodes agree whether they have applied records or loaded a
   * snapshot.
   */
  static PartitionImage asStored(PartitionImage state) {
    return state.replicaStates().isEmpty()
            && state.trust().equals(IsrTrust.FULL)
            && !hasSkippedEpochs(state, 0)
        ? state
        : decode(
            state.withRecoveryState(
                directories(state), List.of(), trust(state.trust().mayHaveOlderFiles())));
  }

  /**
   * Returns whether the leader epoch has jumped since the given epoch, which indicates an
   * operator's unclean election or a restore.
   */
  static boolean hasSkippedEpochs(PartitionImage state, int sinceLeaderEpoch) {
    return state.leaderEpoch() - sinceLeaderEpoch > PartitionImage.SKIPPED_EPOCHS;
  }

  /**
   * Returns whether an unclean election or a restore may have followed the given leader epoch. The
   * test has a margin, because restored metadata may have begun its jump from an earlier epoch.
   */
  static boolean mayHaveSkippedEpochs(PartitionImage state, int sinceLeaderEpoch) {
    int epochs = state.leaderEpoch() - sinceLeaderEpoch;
    return epochs < 0 || epochs >= PartitionImage.SKIPPED_EPOCHS / 2;
  }

  /**
   * Returns whether the controller may have changed a damaged replica's health since the given
   * version. Without stored generations, a jump of the leader epoch is the only sign.
   */
  static boolean mayBeMarkedAgain(PartitionImage state, int broker, ReplicaVersion since) {
    return state.stateOf(broker).generation() == 0
        && state.healthOf(broker) != ReplicaHealth.INTACT
        && hasSkippedEpochs(state, since.leaderEpoch());
  }

  /**
   * Returns the health of its replica on which a broker must act. Without generations the metadata
   * cannot tell CORRUPT from SUPERSEDED, so after an unclean election the broker relies on what it
   * has reported itself. And when a controller of an earlier release elects a corrupt single
   * replica, it only clears the corruption, which means that the loss is accepted.
   *
   * @param isOwnDamage whether the broker has itself found damage that explains the current state
   * @param wasMarked whether the broker has seen that damage recorded in the metadata
   */
  public static ReplicaHealth healthForBroker(
      PartitionImage state, int broker, boolean isOwnDamage, boolean wasMarked) {
    ReplicaState stored = state.stateOf(broker);
    if (stored.generation() > 0) {
      return stored.health();
    } else if (stored.health() == ReplicaHealth.CORRUPT) {
      return isOwnDamage || state.isr().contains(broker) || !hasSkippedEpochs(state, 0)
          ? ReplicaHealth.CORRUPT
          : ReplicaHealth.SUPERSEDED;
    }
    return wasMarked
            && state.leader() == broker
            && state.directoryOf(broker).equals(PartitionImage.UNASSIGNED)
        ? ReplicaHealth.LOSS_ACCEPTED
        : stored.health();
  }
}
