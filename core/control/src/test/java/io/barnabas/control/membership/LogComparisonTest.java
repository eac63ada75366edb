package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A partition on the brokers 1, 2 and 3 has no leader. */
class LogComparisonTest {
  private static PartitionImage partition(
      List<Integer> isr, List<ReplicaState> states, IsrTrust trust) {
    return new PartitionImage(
        List.of(1, 2, 3),
        List.of(),
        isr,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        PartitionImage.NO_LEADER,
        9,
        20,
        states,
        trust);
  }

  private static PartitionImage crashed(Integer... isr) {
    return partition(
        List.of(isr), List.of(), new IsrTrust(IsrTrust.Comparison.NONE, List.of(isr), 0));
  }

  private static PartitionImage lastOneCorrupt() {
    return partition(
        List.of(1), List.of(new ReplicaState(1, ReplicaHealth.CORRUPT, 20)), IsrTrust.FULL);
  }

  private static ReplicaLog intact(int epoch, long endOffset) {
    return ReplicaLog.intact(new EpochEnd(epoch, endOffset), 0);
  }

  private static ReplicaLog damaged(LogCondition condition, long endOffset, long knownEndOffset) {
    return new ReplicaLog(condition, new EpochEnd(5, endOffset), 0, 0, knownEndOffset, 0);
  }

  private static List<Integer> early(PartitionImage partition, Map<Integer, ReplicaLog> logs) {
    return LogComparison.leadersAfterCrash(partition, logs, false, false, false);
  }

  private static List<Integer> late(PartitionImage partition, Map<Integer, ReplicaLog> logs) {
    return LogComparison.leadersAfterCrash(partition, logs, false, true, false);
  }

  @Test
  void twoCandidatesNeedNoWait() {
    assertThat(early(crashed(1, 2, 3), Map.of(1, intact(5, 5), 2, intact(5, 8))))
        .containsExactly(2);
    assertThat(early(crashed(1, 2, 3), Map.of(1, intact(5, 8), 3, intact(5, 8))))
        .containsExactly(1, 3);
  }

  @Test
  void oneCandidateLeadsOnlyWhenTheTimeIsUp() {
    Map<Integer, ReplicaLog> logs =
        Map.of(1, intact(5, 5), 2, ReplicaLog.ambiguous(new EpochEnd(5, 8)));
    assertThat(early(crashed(1, 2, 3), logs)).isEmpty();
    assertThat(late(crashed(1, 2, 3), logs)).containsExactly(1);
  }

  @Test
  void aReplicaOutsideTheIsrNeverLeadsWithoutACandidate() {
    assertThat(late(crashed(1), Map.of(2, intact(5, 8), 3, intact(5, 8)))).isEmpty();
  }

  /** A record of a later epoch may stand where the candidate has a committed one. */
  @Test
  void aReplicaOutsideTheIsrLeadsOnlyIfItContinuesTheCandidatesEpoch() {
    assertThat(late(crashed(1), Map.of(1, intact(5, 5), 2, intact(5, 8), 3, intact(6, 9))))
        .containsExactly(2);
    assertThat(late(crashed(1), Map.of(1, intact(5, 5), 3, intact(6, 9)))).containsExactly(1);
  }

  @Test
  void aReplicaOutsideTheIsrThatHasMissedADeletionDoesNotLead() {
    ReplicaLog trimmed = intact(5, 5).startingAt(3);
    assertThat(late(crashed(1), Map.of(1, trimmed, 2, intact(5, 8)))).containsExactly(1);
    assertThat(late(crashed(1), Map.of(1, trimmed, 2, intact(5, 8).startingAt(3))))
        .containsExactly(2);
  }

  @Test
  void recordsThatAnUncleanElectionGaveUpDoNotReturn() {
    PartitionImage partition =
        partition(List.of(1), List.of(), new IsrTrust(IsrTrust.Comparison.NONE, List.of(1), 7));
    assertThat(late(partition, Map.of(1, intact(5, 5), 2, intact(5, 8)))).containsExactly(1);
  }

  @Test
  void theFollowerThatProvedALossTakesOverAndNotALongerDivergentLog() {
    ReplicaLog proving = ReplicaLog.intact(new EpochEnd(5, 20), 20);
    Map<Integer, ReplicaLog> logs =
        Map.of(1, damaged(LogCondition.OUTDATED, 10, 20), 2, intact(6, 30), 3, proving);
    assertThat(LogComparison.isDue(lastOneCorrupt())).isTrue();
    assertThat(late(lastOneCorrupt(), logs)).containsExactly(3);
  }

  @Test
  void aCorruptLastReplicaIsNotReplacedWithoutAnOperator() {
    Map<Integer, ReplicaLog> logs =
        Map.of(1, damaged(LogCondition.CORRUPT, 20, 20), 2, intact(5, 20));
    assertThat(LogComparison.leadersAfterCrash(lastOneCorrupt(), logs, true, true, false))
        .isEmpty();
  }

  @Test
  void anUncleanElectionPrefersACorruptLogToAFragmentButNotToItsEqual() {
    ReplicaLog corrupt = damaged(LogCondition.CORRUPT, 60, 60);
    assertThat(
            LogComparison.forUncleanElection(lastOneCorrupt(), Map.of(1, corrupt, 2, intact(5, 8))))
        .contains(new ElectLeaders.Choice(1, 5, true));
    assertThat(
            LogComparison.forUncleanElection(
                lastOneCorrupt(), Map.of(1, corrupt, 2, intact(5, 60))))
        .contains(new ElectLeaders.Choice(2, 5, false));
  }
}
