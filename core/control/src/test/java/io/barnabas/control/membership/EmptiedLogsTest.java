package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.IsrTrust;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The comparisons of replicas, if all records of the log on broker 2 were deleted. */
class EmptiedLogsTest {
  private static final ReplicaLog EMPTIED = log(-1, 50).startingAt(50);

  @Test
  void itLeadsBeforeAReplicaThatHasOnlyDeletedRecords() {
    assertThat(newest(List.of(2), log(3, 20))).isEqualTo(2);
    assertThat(newest(List.of(1, 2), log(3, 50))).isEqualTo(2);
  }

  @Test
  void aReplicaWithLaterRecordsLeadsBeforeIt() {
    assertThat(newest(List.of(2), log(3, 51))).isEqualTo(1);
  }

  /** An unclean election may have begun another history since it left the ISR. */
  @Test
  void outsideTheIsrItsLengthDoesNotCount() {
    assertThat(newest(List.of(1), log(3, 20))).isEqualTo(1);
  }

  @Test
  void itAlsoLeadsAfterACrashAndByAnUncleanElection() {
    Map<Integer, ReplicaLog> logs = Map.of(1, log(3, 20), 2, EMPTIED);
    List<Integer> both = List.of(1, 2);
    var crashed = partition(both, new IsrTrust(IsrTrust.Comparison.NONE, both, 0));
    assertThat(LogComparison.leadersAfterCrash(crashed, logs, true, false, false))
        .containsExactly(2);
    assertThat(LogComparison.forUncleanElection(crashed, logs).orElseThrow().broker()).isEqualTo(2);
  }

  @Test
  void itDoesNotRemoveTheLogThatOutranksADivergentOne() {
    Map<Integer, ReplicaLog> logs = Map.of(1, log(5, 50), 2, EMPTIED, 3, log(2, 60));
    var state = partition(List.of(1, 2), IsrTrust.FULL);

    assertThat(LogComparison.forUncleanElection(state, logs).orElseThrow().broker()).isEqualTo(2);
  }

  @Test
  void aReplicaThatContinuesTheOtherCandidatesEpochStillWins() {
    Map<Integer, ReplicaLog> logs = Map.of(1, log(5, 50), 2, EMPTIED, 3, log(5, 70));
    List<Integer> both = List.of(1, 2);
    var crashed = partition(both, new IsrTrust(IsrTrust.Comparison.NONE, both, 0));

    assertThat(LogComparison.leadersAfterCrash(crashed, logs, true, false, false))
        .containsExactly(3);
  }

  @Test
  void aBackupFromBeforeAnUncleanElectionDoesNotOutrankItsRecords() {
    var state =
        partition(List.of(1, 2), new IsrTrust(IsrTrust.Comparison.OLDER_FILES, List.of(), 7));

    assertThat(
            LogComparison.newestOrEmptiedReplicas(
                state, List.of(1, 2), Map.of(1, log(7, 40), 2, EMPTIED)))
        .containsExactly(1);
  }

  private static ReplicaLog log(int epoch, long endOffset) {
    return ReplicaLog.intact(new EpochEnd(epoch, endOffset), 0);
  }

  private static PartitionImage partition(List<Integer> isr, IsrTrust trust) {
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
        List.of(),
        trust);
  }

  /** The leader after a restore. */
  private static int newest(List<Integer> isr, ReplicaLog ofBroker1) {
    var state = partition(isr, IsrTrust.FULL.with(IsrTrust.Comparison.OLDER_FILES));
    Uuid id = new Uuid(1, 2);
    TopicImage topic =
        ClusterImage.empty("cluster")
            .apply(List.of(new MetadataRecord.TopicCreated("t", id)))
            .topicById(id)
            .orElseThrow();
    return new ReplicaEndOffsets.Partition(topic, 0, state)
        .newestReplica(Map.of(1, ofBroker1, 2, EMPTIED))
        .orElseThrow()
        .broker();
  }
}
