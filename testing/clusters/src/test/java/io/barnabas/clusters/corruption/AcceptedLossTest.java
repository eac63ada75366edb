package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No replica has all acknowledged records, and an operator asks for an unclean election. */
@Tag("slow")
class AcceptedLossTest {
  private static final int LIMIT_MS = 30_000;
  private static final String FIRST_SEGMENT = "00000000000000000000.log";
  private static final Path FOLDER = DATA.resolve("t-0");

  /** The topic t on the first two of five nodes, with one record in each batch. */
  private record Pair(SimulatedCluster cluster, Uuid topic) {
    static Pair on(SimulatedCluster cluster, Map<String, String> settings) throws IOException {
      return new Pair(cluster, cluster.createTopic(Requests.topicOn("t", List.of(1, 2), settings)));
    }

    PartitionImage partition() {
      return cluster.newest().partition(topic, 0).orElseThrow();
    }

    SimulatedDisk disk(int node) {
      return cluster.world().machine(SimulatedCluster.machine(node)).disk();
    }

    void settle() {
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(6));
    }

    void write(int records) throws IOException {
      settle();
      try (TestClient client = cluster.client(partition().leader())) {
        for (int i = 0; i < records; i++) {
          assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
        }
      }
    }

    List<Long> offsets() throws IOException {
      try (TestClient client = cluster.client(partition().leader())) {
        return Requests.fetchAll(client, topic, 0).stream().map(Fetched::offset).toList();
      }
    }

    Errors electUncleanly() throws IOException {
      try (TestClient client = cluster.client(cluster.controller())) {
        return Requests.electUncleanly(client, "t");
      }
    }

    void start(int node) {
      cluster.begin(node).join();
      settle();
    }

    /** The last of the first half, on a stopped node. */
    void corruptMiddleRecord(int node) throws IOException {
      Path file = FOLDER.resolve(FIRST_SEGMENT);
      disk(node).corrupt(file, disk(node).size(file) / 2 - 3, 1);
    }

    void awaitBothInSync() {
      cluster.await("both are in sync", LIMIT_MS, () -> partition().isr().size() == 2);
    }
  }

  /** Also with a restart of the node right after the election, and with the command repeated. */
  @Test
  void theLastReplicaGoesOnWithWhatItCanRead() {
    SimulatedCluster.run(
        1,
        5,
        Map.of("log.journal.max.bytes", "0", "log.recovery.skip.lost.records", "false"),
        cluster -> {
          Pair it = Pair.on(cluster, Map.of());
          it.write(4);
          for (int node : List.of(2, 1)) {
            cluster.stop(node);
            it.corruptMiddleRecord(node);
          }
          it.start(1);
          it.start(2);
          assertThat(it.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);

          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
          int leader = it.partition().leader();
          cluster.kill(leader);
          it.start(leader);
          it.awaitBothInSync();
          assertThat(it.electUncleanly()).isEqualTo(Errors.ELECTION_NOT_NEEDED);

          it.write(1);
          assertThat(it.offsets()).containsExactly(0L, 2L, 3L, 4L);
        });
  }

  /** Why the follower can neither be elected nor supply the batch that the leader lacks. */
  enum Follower {
    STOPPED,
    CUT_OFF,
    CUT_OFF_AFTER_A_REPAIR,
    LOST_ITS_END;

    private void leave(Pair it) throws IOException {
      switch (this) {
        case STOPPED -> it.cluster().stop(2);
        case CUT_OFF -> it.cluster().silence(2);
        case CUT_OFF_AFTER_A_REPAIR -> {
          it.cluster().stop(2);
          it.corruptMiddleRecord(2);
          it.start(2);
          it.awaitBothInSync();
          it.cluster().silence(2);
        }
        case LOST_ITS_END -> {
          it.cluster().kill(2);
          try (DiskFile file = it.disk(2).openForAppend(FOLDER.resolve(FIRST_SEGMENT))) {
            file.truncate(file.size() / 4 * 3);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFollowerSetsAsideWhatItHasInTheGapOfACorruptLeader(Follower follower) {
    SimulatedCluster.run(
        1,
        5,
        Map.of("log.journal.max.bytes", "0"),
        cluster -> {
          Pair it = Pair.on(cluster, Map.of("min.insync.replicas", "1"));
          it.write(4);
          it.settle();
          follower.leave(it);
          it.settle();
          cluster.stop(1);
          it.corruptMiddleRecord(1);
          if (follower == Follower.LOST_ITS_END) {
            it.start(2);
            assertThat(it.partition().needsRepair(2)).isTrue();
            cluster.stop(2);
          }
          it.start(1);
          byte[] had = it.disk(2).content(FOLDER.resolve(FIRST_SEGMENT));

          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
          it.settle();
          assertThat(it.offsets()).containsExactly(0L, 2L, 3L);
          cluster.heal(2);
          if (follower == Follower.STOPPED || follower == Follower.LOST_ITS_END) {
            it.start(2);
          }
          it.write(1);
          it.awaitBothInSync();
          cluster.stop(1);

          assertThat(it.offsets()).containsExactly(0L, 2L, 3L, 4L);
          assertThat(it.disk(2).list(DATA))
              .filteredOn(name -> name.toString().endsWith("-damaged"))
              .map(name -> it.disk(2).content(DATA.resolve(name).resolve(FIRST_SEGMENT)))
              .contains(had);
        });
  }

  /** A start does not read old records, so the follower would copy only up to the bad batch. */
  @Test
  void aLeaderThatRestartsBeforeItsSalvageCostsNoFurtherRecords() {
    SimulatedCluster.run(
        1,
        5,
        Map.of("log.journal.max.bytes", "0", "log.scrub.bytes.per.second", "0"),
        cluster -> {
          Pair it = Pair.on(cluster, Map.of("min.insync.replicas", "1", "segment.ms", "12000"));
          it.write(400);
          it.settle();
          it.write(1);
          cluster.stop(2);
          cluster.stop(1);
          it.corruptMiddleRecord(1);
          it.start(1);
          assertThatThrownBy(it::offsets).hasMessageContaining("STORAGE");
          cluster.await("the corruption is found", LIMIT_MS, () -> it.partition().needsRepair(1));
          cluster.silence(1);
          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
          cluster.kill(1);
          cluster.heal(1);
          it.start(1);
          it.start(2);

          it.awaitBothInSync();
          assertThat(it.offsets()).hasSize(400).doesNotContain(199L);
        });
  }

  @Test
  void theSettingForUncleanElectionsAcceptsNoCorruption() {
    SimulatedCluster.run(
        1,
        5,
        cluster -> {
          Pair it = Pair.on(cluster, Map.of("unclean.leader.election.enable", "true"));
          it.write(4);
          cluster.stop(2);
          cluster.stop(1);
          DirectoryCopy.clear(it.disk(1), FOLDER);
          it.start(1);
          assertThat(it.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
          it.start(2);
          it.awaitBothInSync();
          assertThat(it.offsets()).hasSize(4);
        });
  }

  @Test
  void aFollowerSetsTheAcknowledgedRecordsAsideThatItsLeaderLacks() {
    SimulatedCluster.run(
        1,
        5,
        cluster -> {
          Pair it = Pair.on(cluster, Map.of("min.insync.replicas", "1"));
          it.write(2);
          cluster.stop(2);
          it.write(2);
          cluster.stop(1);
          long batchBytes = it.disk(1).size(FOLDER.resolve(FIRST_SEGMENT)) / 4;
          it.start(2);
          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
          it.start(1);
          it.awaitBothInSync();

          assertThat(it.offsets()).containsExactly(0L, 1L);
          Path aside = DATA.resolve("t-0.%s-damaged".formatted(it.topic()));
          assertThat(it.disk(1).size(aside.resolve("00000000000000000002.log")))
              .isEqualTo(2 * batchBytes);
        });
  }

  /** The former leader's high watermark is no sign that the present one has lost anything. */
  @Test
  void aLeaderThatWasElectedUncleanlyDoesNotGiveWayToAnEligibleReplicaThatIsDown() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          List<Integer> brokers = List.of(4, 5, 6, 7);
          brokers.forEach(each -> cluster.begin(each).join());
          cluster.await(
              "all take part", LIMIT_MS, () -> brokers.stream().allMatch(cluster::takesPart));
          Pair it =
              new Pair(cluster, cluster.createTopic(Requests.topicOn("t", brokers, Map.of())));
          it.write(2);
          List.of(4, 5).forEach(cluster::stop);
          it.write(2);
          it.settle();
          List.of(6, 7).forEach(cluster::stop);
          it.start(5);
          assertThat(it.electUncleanly()).isEqualTo(Errors.NONE);
          it.start(4);
          it.awaitBothInSync();
          cluster.stop(4);

          it.start(6);

          it.awaitBothInSync();
          assertThat(it.partition().leader()).isEqualTo(5);
        });
  }

  @Test
  void aFolderThatWasMovedByHandTakesItsCheckpointsAlong() {
    SimulatedCluster.run(
        1,
        5,
        Map.of("log.dirs", "/data,/other"),
        cluster -> {
          Pair it = Pair.on(cluster, Map.of());
          it.write(4);
          cluster.stop(2);
          cluster.stop(1);
          Path other = Path.of("/other/t-0");
          boolean isInFirst = it.disk(1).exists(FOLDER);
          Path moved = isInFirst ? other : FOLDER;
          it.disk(1).rename(isInFirst ? FOLDER : other, moved);
          it.disk(1).delete(moved.resolve(FIRST_SEGMENT));
          it.start(1);
          it.start(2);
          it.awaitBothInSync();
          assertThat(it.offsets()).hasSize(4);
        });
  }
}
