package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log of nodes that come back has one line for each event, and none that worries. */
class LogLinesTest {
  private static final Path DATA = Path.of("/data");
  private static final int LIMIT_MS = 30_000;

  private static final String BEGIN = "The log of one test begins";

  @BeforeEach
  void begin() {
    LoggerFactory.getLogger(LogLinesTest.class).info(BEGIN);
  }

  /** The lines with a text since the test began. */
  private static List<String> lines(String part) throws IOException {
    List<String> all =
        Files.readAllLines(Path.of(System.getProperty("org.slf4j.simpleLogger.logFile")));
    int begin = all.stream().map(line -> line.endsWith(BEGIN)).toList().lastIndexOf(true);
    return all.stream().skip(begin).filter(line -> line.contains(part)).toList();
  }

  private static void start(SimulatedCluster cluster, int id) {
    cluster.begin(id).join();
    cluster.await("it takes part", LIMIT_MS, () -> cluster.takesPart(id));
  }

  /**
   * The next controller did not see its end, and its files are not those that the cluster knows.
   */
  @Test
  void aKilledBrokerComesBackWithOldFiles() {
    SimulatedCluster.run(
        1,
        5,
        cluster -> {
          int broker = cluster.other();
          SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(broker)).disk();
          cluster.kill(broker);
          DirectoryCopy old = DirectoryCopy.of(disk, DATA);
          start(cluster, broker);
          cluster.crash(cluster.controller());
          cluster.kill(broker);
          old.restore(disk);
          start(cluster, broker);
          assertThat(lines("waits for the session of its previous start to end")).hasSize(1);
          assertThat(lines("seems to be running")).isEmpty();
          assertThat(lines("Broker %s starts with old or other files".formatted(broker)))
              .hasSize(1);
        });
  }

  @Test
  void aReplacedBrokerIsNotToldToStop() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int broker = cluster.other();
          cluster.kill(broker);
          DirectoryCopy.clear(
              cluster.world().machine(SimulatedCluster.machine(broker)).disk(), DATA);
          start(cluster, broker);
          assertThat(lines("stop it")).isEmpty();
          assertThat(lines("Broker %s starts with new data directories".formatted(broker)))
              .hasSize(1);
        });
  }

  @Test
  void aLeaderComesBackWithARecordThatNobodyElseGot() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int controller = cluster.controller();
          int leader = controller % 3 + 1;
          int follower = leader % 3 + 1;
          Uuid topic =
              cluster.createTopic(Requests.topicOn("t", List.of(leader, follower), Map.of()));
          try (TestClient client = cluster.client(leader)) {
            while (Requests.produce(client, topic, 0, -1, 10) != Errors.NONE) {
              cluster.world().threads().sleep(1_000_000);
            }
            cluster.silence(follower);
            assertThat(Requests.produce(client, topic, 0, 1, 10)).isEqualTo(Errors.NONE);
          }
          cluster.kill(leader);
          cluster.heal(follower);
          cluster.await(
              "the other one leads",
              LIMIT_MS,
              () -> partition(cluster, topic).leader() == follower);
          start(cluster, leader);
          cluster.await(
              "both are in sync", LIMIT_MS, () -> partition(cluster, topic).isr().size() == 2);
          assertThat(lines("Truncated"))
              .singleElement()
              .asString()
              .endsWith(
                  "Truncated t-0 to offset 1: 1 record that the leader does not have. None was"
                      + " below this replica's high watermark");
        });
  }

  private static PartitionImage partition(SimulatedCluster cluster, Uuid topic) {
    return cluster.newest().partition(topic, 0).orElseThrow();
  }
}
