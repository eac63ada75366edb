package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.ScriptedPartition.SETTLE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.corruption.ScriptedPartition.Setup;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An unclean election of a corrupt replica must hold against what was under way at that time. */
@Tag("slow")
class InterruptedElectionTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  /** Five nodes, so that a quorum remains without both replicas. */
  private static Setup pair(ClusterVersion version) {
    return Setup.of(version, 5, 2);
  }

  /** The old record is not read at a start, so only the metadata can tell of the election. */
  @ParameterizedTest
  @EnumSource
  void anElectedReplicaThatCrashesBeforeItsSalvageNeedsNoSecondElection(ClusterVersion version) {
    pair(version)
        .withNodeSetting("log.scrub.bytes.per.second", "0")
        .run(it -> {
          it.writeSegments(3, 20);
          it.cluster().stop(2);
          it.cluster().stop(1);
          it.flipBit(1, 30);
          it.start(1);
          it.await(
              "a read finds the damage", () -> it.read(1).error() == Errors.KAFKA_STORAGE_ERROR);
          it.sleepMs(SETTLE_MS);
          assertThat(it.hasLeader()).isFalse();
          byte[] corrupt = FileDamage.segmentBytes(it.disk(1), ScriptedPartition.FOLDER);

          it.crashAtOperation(1, 0, CrashMode.LOSE_UNFLUSHED);
          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
          it.await("node 1 has crashed", () -> it.isCrashed(1));
          assertThat(FileDamage.segmentBytes(it.disk(1), ScriptedPartition.FOLDER))
              .isEqualTo(corrupt);
          it.start(1);

          it.awaitServes(1, it.acknowledgedExcept(30));
          it.write(1);
          it.start(2);
          it.checkAllServe(it.acknowledgedExcept(30));
        });
  }

  /**
   * Node 2 has repaired its log, and its report of that arrives only after the election. It has the
   * records that the leader has skipped, so it must still copy the log again.
   */
  @ParameterizedTest
  @EnumSource
  void aDirectoryReportFromBeforeTheElectionDoesNotClearTheMark(ClusterVersion version) {
    pair(version)
        .withNodeSetting("broker.session.timeout.ms", "60000")
        .withNodeSetting("broker.heartbeat.interval.ms", "5000")
        .run(it -> {
          SimulatedCluster cluster = it.cluster();
          SimulatedWorld world = cluster.world();
          it.writeSegments(4, 2);
          it.sleepMs(SETTLE_MS);
          cluster.stop(2);
          cluster.await("node 3 is the controller", SETTLE_MS, () -> cluster.quorum().elect(3));
          it.sleepMs(1_000);
          String follower = SimulatedCluster.machine(2);
          List<String> others = Stream.of(3, 4, 5).map(SimulatedCluster::machine).toList();

          // Node 2 reports its damage, and its disk delays the repair until its reports are held
          // up.
          it.flipBit(2, 2);
          it.disk(2)
              .hang(
                  new DelayRange(SECOND_NANOS, SECOND_NANOS),
                  path -> path.toString().contains("-damaged"));
          it.start(2);
          it.sleepMs(500);
          others.forEach(other -> world.silenceOneWay(follower, other));
          it.disk(2).heal();
          it.await("node 2 has the batch again", () -> hasSameBatches(it));
          it.sleepMs(200);
          assertThat(it.state().isr()).containsExactly(1);
          cluster.silence(2);

          cluster.stop(1);
          it.deleteSegment(1, 4);
          it.start(1);
          it.sleepMs(500);
          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);

          // The report arrives before node 2 learns of the election.
          for (String other : others) {
            world.heal(follower, other);
            world.silenceOneWay(other, follower);
          }
          // Node 2 runs but could not be read, so the election alone does not accept the loss.
          it.await("node 1 reports its loss", () -> it.isServed() && !it.lossMarkers(1).isEmpty());
          it.sleepMs(500);
          it.acceptLoss(1);
          it.awaitServes(1, it.acknowledgedExcept(4, 5));
          cluster.heal(2);
          it.write(1);
          it.checkAllServe(it.acknowledgedExcept(4, 5));
        });
  }

  private static boolean hasSameBatches(ScriptedPartition it) throws IOException {
    return Arrays.equals(
        FileDamage.segmentBytes(it.disk(1), ScriptedPartition.FOLDER),
        FileDamage.segmentBytes(it.disk(2), ScriptedPartition.FOLDER));
  }
}
