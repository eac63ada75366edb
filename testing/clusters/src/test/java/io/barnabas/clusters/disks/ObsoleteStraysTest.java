package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker returns with the folder of a replica that the cluster has taken from it meanwhile. */
class ObsoleteStraysTest {
  private static final Path DATA = Path.of("/data");
  private static final int AWAY = 4;
  private static final int LIMIT_MS = 30_000;

  private interface Body {
    void run(Absence absence) throws Exception;
  }

  /** A cluster whose topic t has a record, and a replica on the stopped broker. */
  private record Absence(SimulatedCluster cluster, TestClient client, Uuid topic) {
    SimulatedMachine machine() {
      return cluster.world().machine(SimulatedCluster.machine(AWAY));
    }

    PartitionImage partition() {
      return cluster.image(1).partition(topic, 0).orElseThrow();
    }

    void moveTo(List<Integer> brokers) throws IOException {
      Requests.move(client, "t", brokers);
      cluster.await("it has moved", LIMIT_MS, () -> partition().replicas().equals(brokers));
    }

    void start(int node) {
      cluster.begin(node).join();
      cluster.await("it has joined", LIMIT_MS, () -> cluster.takesPart(node));
    }

    List<String> folders() {
      try {
        return machine().disk().list(DATA).stream()
            .map(Path::toString)
            .filter(name -> name.startsWith("t-0"))
            .toList();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void awaitDeletion() {
      cluster.await("the folder is deleted", LIMIT_MS, () -> folders().isEmpty());
    }

    /** Also across a restart. Leaves the broker running. */
    void assertStrayStays() {
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(5));
      cluster.stop(AWAY);
      start(AWAY);
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(5));
      assertThat(folders()).singleElement().asString().endsWith("-stray");
    }
  }

  private static void run(Body body) {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          cluster.begin(AWAY).join();
          cluster.await("it has joined", LIMIT_MS, () -> cluster.takesPart(AWAY));
          try (TestClient client = cluster.client(1)) {
            Uuid topic = Requests.createTopicOn(client, "t", List.of(1, 2, AWAY));
            assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
            cluster.stop(AWAY);
            body.run(new Absence(cluster, client, topic));
          }
        });
  }

  @Test
  void aReplicaThatHasMovedIsDeleted() {
    run(absence -> {
      absence.moveTo(List.of(1, 2, 3));
      absence.start(AWAY);
      absence.awaitDeletion();
    });
  }

  @Test
  void aReplicaThatHasMovedStaysUntilAllNewOnesAreInSync() {
    run(absence -> {
      absence.moveTo(List.of(1, 2, 3));
      absence.cluster().stop(3);
      absence.start(AWAY);
      absence.assertStrayStays();
      absence.start(3);
      absence.awaitDeletion();
    });
  }

  @Test
  void aReplicaOfADeletedTopicIsDeleted() {
    run(absence -> {
      Requests.deleteTopic(absence.client(), "t");
      Requests.createTopicOn(absence.client(), "t", List.of(1, 2, 3));
      absence.start(AWAY);
      absence.awaitDeletion();
    });
  }

  @Test
  void aRestoredDirectoryKeepsAReplicaOfADeletedTopic() {
    run(absence -> {
      Requests.deleteTopic(absence.client(), "t");
      RestoreMark.PARTITIONS.put(absence.machine(), DATA);
      absence.start(AWAY);
      absence.assertStrayStays();
    });
  }

  @Test
  void aRestoredDirectoryKeepsAStrayThatWasWaitingForItsDeletion() {
    run(absence -> {
      absence.moveTo(List.of(1, 2, 3));
      absence.cluster().stop(3);
      absence.start(AWAY);
      absence.assertStrayStays();
      absence.cluster().stop(AWAY);
      RestoreMark.PARTITIONS.put(absence.machine(), DATA);
      absence.start(3);
      absence.start(AWAY);
      absence.assertStrayStays();
    });
  }

  /** The election may have lost records that only the stray has. */
  @Test
  void aReplicaThatHasMovedStaysAfterAnUncleanElection() {
    run(absence -> {
      absence.moveTo(List.of(1, 2, 3));
      absence.cluster().stop(3);
      absence.start(AWAY);
      absence.assertStrayStays();
      PartitionImage before = absence.partition();
      int epoch = before.leaderEpoch() + PartitionImage.SKIPPED_EPOCHS;
      MetadataRecord skip =
          new MetadataRecord.LeadersChanged(
              absence.topic(), List.of(before.changeToLeaderEpoch(0, epoch)), Causes.UNRECORDED);
      SimulatedCluster cluster = absence.cluster();
      cluster
          .parts(cluster.controller())
          .controller()
          .submit((_, _) -> new Decision<>(List.of(skip), true))
          .join();
      absence.start(3);
      cluster.await("all are in sync", LIMIT_MS, () -> absence.partition().isr().size() == 3);
      absence.assertStrayStays();
    });
  }

  /** At that level the metadata does not show an automatic unclean election. */
  @Test
  void aReplicaThatHasMovedStaysAtLevel3() {
    run(absence -> {
      ClusterVersion.LEVEL_3.applyTo(absence.cluster());
      absence.moveTo(List.of(1, 2, 3));
      absence.start(AWAY);
      absence.assertStrayStays();
    });
  }

  /** Such an election may have happened before level 4 was finalized. */
  @Test
  void aReplicaThatHasMovedStaysIfItsTopicAllowsUncleanElections() {
    run(absence -> {
      MirroredPair.apply(
          absence.cluster(),
          new MetadataRecord.ConfigChanged(
              new ConfigResource(ConfigResource.Type.TOPIC, "t"),
              "unclean.leader.election.enable",
              Optional.of("true")));
      absence.moveTo(List.of(1, 2, 3));
      absence.start(AWAY);
      absence.assertStrayStays();
    });
  }

  @Test
  void aReplicaThatHasMovedStaysIfOnlyOneIsLeft() {
    run(absence -> {
      absence.moveTo(List.of(1));
      absence.start(AWAY);
      absence.assertStrayStays();
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSecondCopyIsDeletedOnlyIfAnotherBrokerWasInSync(boolean wasInSync) {
    run(absence -> {
      SimulatedCluster cluster = absence.cluster();
      cluster.change("log.dirs", "/data,/more");
      absence.start(AWAY);
      cluster.await("all are in sync", LIMIT_MS, () -> absence.partition().isr().size() == 3);
      if (!wasInSync) {
        absence.moveTo(List.of(AWAY, 2));
        cluster.stop(2);
      }
      cluster.stop(AWAY);
      Path second = Path.of("/more/t-0");
      absence.machine().disk().createDirectories(second);
      DirectoryCopy.of(absence.machine().disk(), DATA.resolve("t-0"))
          .restoreIn(absence.machine().disk(), second);
      absence.start(AWAY);
      if (!wasInSync) {
        absence.start(2);
      }
      cluster.await(
          "all are in sync",
          LIMIT_MS,
          () -> absence.partition().isr().containsAll(absence.partition().replicas()));
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(5));
      assertThat(absence.machine().disk().list(Objects.requireNonNull(second.getParent())))
          .filteredOn(name -> name.toString().startsWith("t-0"))
          .hasSize(wasInSync ? 0 : 1);
    });
  }

  @Test
  void aReplicaOfAnUnknownTopicStays() {
    run(absence -> {
      absence.moveTo(List.of(1, 2, 3));
      new PartitionFolders(absence.machine().disk(), DATA)
          .writeMetadataFile(DATA.resolve("t-0"), new TopicIdPartition(new Uuid(7, 7), 0, "t"));
      absence.start(AWAY);
      absence.assertStrayStays();
    });
  }
}
