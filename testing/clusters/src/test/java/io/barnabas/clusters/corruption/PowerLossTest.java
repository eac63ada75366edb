package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static io.barnabas.clusters.corruption.ScriptedPartition.SETTLE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.clusters.corruption.ScriptedPartition.Setup;
import io.barnabas.clusters.fixtures.ClusterVersion;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All replicas lose power, and a disk comes back without records or with a torn end. */
@Tag("slow")
class PowerLossTest {
  /** The default of replica.comparison.wait.ms. */
  private static final long COMPARISON_WAIT_MS = 5_000;

  private static void crashAll(ScriptedPartition it, int nodes) {
    IntStream.rangeClosed(1, nodes).forEach(it.cluster()::crash);
  }

  /** No checkpoint names the lost records, so only the other replicas can show the loss. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aReplicaThatHasLostItsLastBatchesDoesNotLead(int victim) {
    Setup.of(ClusterVersion.NEWEST, 3, 3)
        .withNodeSetting("replica.high.watermark.checkpoint.interval.ms", "600000")
        .withNodeSetting("log.flush.offset.checkpoint.interval.ms", "600000")
        .withTopicSetting("min.insync.replicas", "2")
        .run(it -> {
          it.write(8);
          crashAll(it, 3);
          it.truncate(victim, 5, 0);
          it.start(1, 2, 3);
          it.checkNothingIsLost();
        });
  }

  /** The snapshot is of the run that has crashed, so nothing in the files shows their age. */
  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1", "2, 3", "3, 2", "3, 1", "1, 3"})
  void aReplicaFromASnapshotDoesNotLead(int victim, int intact) {
    Setup.of(ClusterVersion.NEWEST, 3, 3)
        .run(it -> {
          DirectoryCopy snapshot = writeAroundSnapshot(it, victim);
          List.of(1, 2, 3).forEach(it.cluster()::kill);
          snapshot.restore(it.disk(victim));
          it.start(victim, intact);
          it.sleepMs(2 * SETTLE_MS);
          it.awaitServes(intact, it.acknowledged());
          it.write(1);
          it.start(6 - victim - intact);
          it.checkNothingIsLost();
        });
  }

  private static DirectoryCopy writeAroundSnapshot(ScriptedPartition it, int node)
      throws Exception {
    it.write(10);
    it.sleepMs(SETTLE_MS);
    DirectoryCopy snapshot = DirectoryCopy.of(it.disk(node), DATA);
    it.write(10);
    it.sleepMs(SETTLE_MS);
    return snapshot;
  }

  /** With min.insync.replicas=1 the follower that proves the loss is not even eligible. */
  @ParameterizedTest
  @EnumSource
  void aLeaderFromASnapshotGivesWayToAFollowerWithMoreRecords(ClusterVersion version) {
    Setup.of(version, 3, 2)
        .run(it -> {
          DirectoryCopy snapshot = writeAroundSnapshot(it, 1);
          it.cluster().kill(2);
          it.await("only node 1 is in sync", () -> it.state().isr().equals(List.of(1)));
          it.cluster().kill(1);
          snapshot.restore(it.disk(1));
          it.start(1);
          it.awaitServes(1, it.acknowledged().subList(0, 10));
          it.start(2);
          it.checkNothingIsLost();
        });
  }

  /** The other replica may be gone for good. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aSingleCandidateIsElectedAfterTheWait(int survivor) {
    Setup.of(ClusterVersion.NEWEST, 3, 2)
        .run(it -> {
          it.write(5);
          crashAll(it, 3);
          long beginNanos = it.cluster().world().clock().nanoTime();
          it.start(survivor, 3);
          it.await("it has no leader", () -> !it.hasLeader());
          it.await("it has a leader", it::hasLeader);
          long waitedMs = (it.cluster().world().clock().nanoTime() - beginNanos) / 1_000_000;
          assertThat(waitedMs).isBetween(COMPARISON_WAIT_MS, 2 * COMPARISON_WAIT_MS);
          assertThat(it.state().leader()).isEqualTo(survivor);
          it.awaitServes(survivor, it.acknowledged());
          it.write(1);
          it.start(3 - survivor);
          it.checkNothingIsLost();
        });
  }

  /**
   * Three replicas on five nodes, so that a quorum runs before the second survivor starts. Both
   * survivors register before the session of the silent node 3 has expired.
   */
  private static Setup withSilentThird(ClusterVersion version) {
    return Setup.of(version, 5, 3)
        .withNodeSetting("broker.session.timeout.ms", "10000")
        .withTopicSetting("min.insync.replicas", "2");
  }

  private static void tearAndStartSurvivors(ScriptedPartition it, int... torn) throws Exception {
    it.write(5);
    it.sleepMs(SETTLE_MS);
    crashAll(it, 5);
    for (int node : torn) {
      it.tearEnd(node);
    }
    it.start(1, 4, 5);
    it.sleepMs(2_000);
    it.start(2);
  }

  private static void checkSurvivorsAndThenAll(ScriptedPartition it) throws Exception {
    it.awaitServes(1, it.acknowledged());
    it.awaitServes(2, it.acknowledged());
    it.await(
        "both are in sync",
        () -> it.state().isr().equals(List.of(1, 2)) || it.state().isr().equals(List.of(2, 1)));
    it.write(1);
    it.start(3);
    it.checkNothingIsLost();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aTornReplicaBesideAWholeOneDoesNotWaitForTheThird(int torn) {
    withSilentThird(ClusterVersion.NEWEST)
        .run(it -> {
          tearAndStartSurvivors(it, torn);
          checkSurvivorsAndThenAll(it);
        });
  }

  /** Without the controller's comparison, the whole replica leaves the ISR when it registers. */
  @Test
  void anUncleanElectionEndsTheWaitBesideAWholeReplicaAtLevel3() {
    withSilentThird(ClusterVersion.LEVEL_3)
        .run(it -> {
          tearAndStartSurvivors(it, 2);
          endWait(it);
        });
  }

  @ParameterizedTest
  @EnumSource
  void anUncleanElectionEndsTheWaitOfSurvivorsThatAreAllTorn(ClusterVersion version) {
    withSilentThird(version)
        .run(it -> {
          tearAndStartSurvivors(it, 1, 2);
          endWait(it);
        });
  }

  private static void endWait(ScriptedPartition it) throws Exception {
    it.sleepMs(30_000);
    assertThat(it.isServed()).as("whether it is served before the election").isFalse();
    assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
    checkSurvivorsAndThenAll(it);
  }
}
