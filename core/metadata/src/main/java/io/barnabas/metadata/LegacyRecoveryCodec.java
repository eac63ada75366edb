package io.barnabas.metadata;

import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Translates the facts about recovery to and from the special values that stand for them below
 * level 4 of {@code barnabas.version}. No other class of the metadata knows these values.
 *
 * <table>
 *   <tr><th>fact<th>special value
 *   <tr><td>CORRUPT or SUPERSEDED<td>the replica's directory is {@link #LOST}
 *   <tr><td>LOSS_ACCEPTED<td>after skipped leader epochs, the only member of the ISR has no
 *       directory, and all other replicas are lost
 *   <tr><td>OLDER_FILES<td>a flag
 *   <tr><td>ALL_REPLICAS<td>that flag, while the ISR equals the replicas
 *   <tr><td>a new generation, or an unclean election<td>skipped leader epochs
 * </table>
 *
 * <p>Crashed replicas have no special value, so they are not compared below that level.
 */
public final class LegacyRecoveryCodec {
  /** Kafka's ID for a directory that is lost. */
  private static final Uuid LOST = Uuid.ONE_UUID;

  private LegacyRecoveryCodec() {}

  /** The directories as they are stored. */
  static List<Uuid> directories(PartitionImage state) {
    if (state.replicaStates().isEmpty()
        || state.replicaStates().stream().allMatch(it -> it.health() == ReplicaHealth.INTACT)) {
      return state.directories();
    }
    return state.replicas().stream()
        .map(broker -> state.needsRepair(broker) ? LOST : state.directoryOf(broker))
        .toList();
  }

  /** The trust that the stored flag stands for, as far as that is known without the replicas. */
  static IsrTrust trust(boolean flag) {
    return flag ? IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES) : IsrTrust.FULL;
  }

  /** Replaces the special values in a partition that was read by the facts that they stand for. */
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
    return stored.with(
        states.isEmpty()
            ? stored.directories()
            : PartitionImage.unlessAllUnknown(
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
   * The partition as a node reads it from a snapshot below level 4. Images keep this form, so that
   * all nodes agree whether they have applied records or loaded a snapshot.
   */
  static PartitionImage asStored(PartitionImage state) {
    return state.replicaStates().isEmpty()
            && state.trust().equals(IsrTrust.FULL)
            && !hasSkippedEpochs(state, 0)
        ? state
        : decode(
            state.with(directories(state), List.of(), trust(state.trust().mayHaveOlderFiles())));
  }

  /** Whether an operator's unclean election or a restore has followed a leader epoch. */
  static boolean hasSkippedEpochs(PartitionImage state, int sinceLeaderEpoch) {
    return state.leaderEpoch() - sinceLeaderEpoch > PartitionImage.SKIPPED_EPOCHS;
  }

  /** The same with a margin for an epoch from which restored metadata has not begun its skip. */
  static boolean mayHaveSkippedEpochs(PartitionImage state, int sinceLeaderEpoch) {
    int epochs = state.leaderEpoch() - sinceLeaderEpoch;
    return epochs < 0 || epochs >= PartitionImage.SKIPPED_EPOCHS / 2;
  }

  /** Whether a replica without a generation may have been marked again since a version. */
  static boolean mayBeMarkedAgain(PartitionImage state, int broker, ReplicaVersion since) {
    return state.stateOf(broker).generation() == 0
        && state.healthOf(broker) != ReplicaHealth.INTACT
        && hasSkippedEpochs(state, since.leaderEpoch());
  }

  /**
   * The health on which a broker must act. Without a generation the metadata cannot tell CORRUPT
   * from SUPERSEDED, so after an unclean election the broker relies on what it has reported itself.
   * And a controller of an earlier release leaves no mark when it elects a corrupt single replica:
   * it only takes away the mark that was there.
   *
   * @param isOwnDamage whether the broker has found damage that the present state accounts for
   * @param wasMarked whether the broker has seen the metadata mark that damage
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
