package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.ScriptedPartition.SETTLE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.corruption.ScriptedPartition.Read;
import io.barnabas.clusters.corruption.ScriptedPartition.Setup;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.recovery.SetAsideFiles;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** No replica can read some records. The partition reports that, and goes on without a command. */
class SkippedRecordsTest {
  /** The scrub finds the damage, although no consumer has asked for that record. */
  @ParameterizedTest
  @CsvSource({"NEWEST, 0", "NEWEST, 14", "LEVEL_3, 0", "LEVEL_3, 14"})
  void oneFlippedBitOfASingleReplicaFailsOnlyTheReadsOfItsBatch(
      ClusterVersion version, long offset) {
    Setup.of(version, 1, 1)
        .run(it -> {
          it.writeSegments(3, 10);
          it.cluster().stop(1);
          it.flipBit(1, offset);
          it.start(1);
          it.sleepMs(2 * SETTLE_MS);
          checkOnlyFails(it, offset);

          it.cluster().kill(1);
          it.start(1);
          checkOnlyFails(it, offset);
        });
  }

  @ParameterizedTest
  @EnumSource
  void aBatchThatIsCorruptOnAllReplicasIsSkippedAndReported(ClusterVersion version) {
    Setup.of(version, 3, 2)
        .run(it -> {
          corruptOnBoth(it, 7);
          it.write(1);
          for (int node : List.of(1, 2)) {
            Read expected = new Read(it.acknowledgedExcept(7), List.of(7L), Errors.NONE);
            it.await("only that batch fails", () -> it.read(node).equals(expected));
            assertThat(it.lossMarkers(node)).hasSize(1);
          }
        });
  }

  /**
   * No batch ends where the loss begins, because an earlier release has compacted the log. The test
   * gets there by losing two batches, and recording only the second as lost.
   */
  @Test
  void aGapBeforeTheLossStopsConsumersWithAnErrorAndLetsANewReplicaPass() {
    Setup.of(ClusterVersion.NEWEST, 3, 1)
        .run(it -> {
          it.writeSegments(3, 5);
          it.cluster().stop(1);
          it.flipBit(1, 7);
          it.flipBit(1, 6);
          it.start(1);
          it.sleepMs(2 * SETTLE_MS);
          it.cluster().stop(1);
          Path offsets =
              it.lossMarkers(1).getFirst().resolveSibling(SetAsideFiles.UNREADABLE_OFFSETS);
          AtomicFiles.replace(it.disk(1), offsets, "7 to 7\n");
          it.start(1);
          it.await("the partition is served", it::isServed);

          assertThat(it.read(1))
              .isEqualTo(new Read(it.acknowledgedExcept(6, 7), List.of(6L, 7L), Errors.NONE));
          try (TestClient client = it.cluster().client(it.cluster().controller())) {
            Requests.move(client, "t", List.of(1, 2));
          }
          it.await("the new replica is in sync", () -> it.state().isr().contains(2));
        });
  }

  private static void corruptOnBoth(ScriptedPartition it, long offset) throws Exception {
    it.writeSegments(3, 5);
    for (int node : List.of(2, 1)) {
      it.cluster().stop(node);
      it.flipBit(node, offset);
    }
    it.start(1, 2);
    it.sleepMs(3 * SETTLE_MS);
    it.awaitInSync();
  }

  private static void checkOnlyFails(ScriptedPartition it, long offset) throws Exception {
    it.write(1);
    assertThat(it.read(it.state().leader()))
        .isEqualTo(new Read(it.acknowledgedExcept(offset), List.of(offset), Errors.NONE));
    assertThat(it.lossMarkers(1)).hasSize(1);
  }

  /** A disk that ignores fsync keeps the checkpoint, but not the end of the segment. */
  @ParameterizedTest
  @CsvSource({"NEWEST, 0", "NEWEST, 80", "LEVEL_3, 0", "LEVEL_3, 80"})
  void aSingleReplicaGoesOnBehindItsLostEnd(ClusterVersion version, int bytesOfNextBatch) {
    Setup.of(version, 1, 1)
        .run(it -> {
          it.write(8);
          it.sleepMs(SETTLE_MS);
          it.cluster().crash(1);
          it.truncate(1, 5, bytesOfNextBatch);
          it.start(1);

          it.write(1);
          it.awaitServes(1, it.acknowledgedExcept(5, 6, 7));
          assertThat(it.lossMarkers(1)).hasSize(1);
        });
  }
}
