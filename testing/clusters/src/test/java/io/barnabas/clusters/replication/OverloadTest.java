package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.reports.events.EventKind;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three whole nodes that are slow in some way, but not dead. */
@Tag("slow")
class OverloadTest {
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final int SESSION_MS = 3_000;

  private static SimulatedMachine machine(SimulatedCluster cluster, int node) {
    return cluster.world().machine(SimulatedCluster.machine(node));
  }

  private static void pass(SimulatedCluster cluster, long ms) {
    cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  private static DelayRange millis(long least, long most) {
    return DelayRange.ofMicros(1_000 * least, 1_000 * most);
  }

  private static List<Integer> others(SimulatedCluster cluster) {
    int controller = cluster.controller();
    return NODES.stream().filter(node -> node != controller).toList();
  }

  private static List<ClusterEvent> fencings(SimulatedCluster cluster) {
    return cluster
        .parts(cluster.controller())
        .controller()
        .history()
        .nodeEvents()
        .map(StoredEvent::event)
        .filter(event -> event.kind() == EventKind.BROKER_FENCED)
        .toList();
  }

  /** Gives each node a topic that it leads, and a producer that must never be refused. */
  private static void produceEverywhere(SimulatedCluster cluster) throws IOException {
    for (int node : NODES) {
      List<Integer> replicas = List.of(node, node % 3 + 1, (node + 1) % 3 + 1);
      Uuid topic = cluster.createTopic(Requests.topicOn("t" + node, replicas, Map.of()));
      pass(cluster, 500);
      cluster.world().threads().startVirtual("producer", () -> produce(cluster, node, topic));
    }
  }

  private static void produce(SimulatedCluster cluster, int node, Uuid topic) {
    try (TestClient client = cluster.client(node)) {
      while (true) {
        assertThat(Requests.produce(client, topic, 0, -1, 60_000)).isEqualTo(Errors.NONE);
        pass(cluster, 100);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void slowDisksKeepTheirLeadershipsWhileNoneDoesBetter(long seed) {
    SimulatedCluster.run(
        seed,
        NODES.size(),
        cluster -> {
          produceEverywhere(cluster);
          NODES.forEach(node -> machine(cluster, node).disk().slowDown(millis(500, 3_000)));
          pass(cluster, 30_000);
          assertThat(fencings(cluster)).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void lateThreadsFenceNoBroker(long seed) {
    SimulatedCluster.run(
        seed,
        NODES.size(),
        cluster -> {
          produceEverywhere(cluster);
          NODES.forEach(node -> machine(cluster, node).overload(millis(0, 40)));
          pass(cluster, 20_000);
          assertThat(fencings(cluster)).isEmpty();
        });
  }

  @Test
  void aBrokerThatIsSlowToReconnectIsNotFenced() {
    SimulatedCluster.run(
        1,
        NODES.size(),
        cluster -> {
          String controller = SimulatedCluster.machine(cluster.controller());
          String broker = SimulatedCluster.machine(cluster.other());
          cluster.world().slowDown(controller, broker, millis(200, 200));
          cluster.world().breakConnections(controller, broker);
          pass(cluster, 2 * SESSION_MS);
          assertThat(fencings(cluster)).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHeartbeatGetsItsResponseWhileTheQuorumCommitsNothing(boolean changesSomething) {
    SimulatedCluster.run(
        1,
        NODES.size(),
        cluster -> {
          int controller = cluster.controller();
          int broker = cluster.other();
          BrokerHeartbeatRequestData heartbeat =
              new BrokerHeartbeatRequestData()
                  .setBrokerId(broker)
                  .setBrokerEpoch(cluster.image(controller).broker(broker).orElseThrow().epoch())
                  .setWantFence(changesSomething);
          cluster.quorum().hang(controller);
          cluster.world().threads().startVirtual("change", () -> createTopic(cluster, controller));
          pass(cluster, 1_000);
          long beganNanos = cluster.world().clock().nanoTime();
          try (TestClient client = cluster.client(controller)) {
            BrokerHeartbeatResponseData response =
                client.call(
                    ApiKeys.BROKER_HEARTBEAT, 1, heartbeat, BrokerHeartbeatResponseData.class);
            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
            assertThat(response.isFenced()).isFalse();
          }
          assertThat(cluster.world().clock().nanoTime() - beganNanos)
              .isLessThan(TimeUnit.MILLISECONDS.toNanos(300));
        });
  }

  private static void createTopic(SimulatedCluster cluster, int controller) {
    try (TestClient client = cluster.client(controller)) {
      Requests.createTopic(client, Requests.topic("late", 1, 1, Map.of()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aControllerThatCannotReadHeartbeatsFencesNoBroker() {
    SimulatedCluster.run(
        1,
        NODES.size(),
        cluster -> {
          SimulatedMachine controller = machine(cluster, cluster.controller());
          controller.overloadCarriers(millis(20_000, 20_000));
          pass(cluster, 15_000);
          controller.relieve();
          pass(cluster, 30_000);
          assertThat(fencings(cluster)).isEmpty();
        });
  }

  @Test
  void aControllerThatLosesAllOtherBrokersWaitsForThreeTimeouts() {
    SimulatedCluster.run(
        1,
        NODES.size(),
        cluster -> {
          List<Integer> others = others(cluster);
          others.forEach(node -> machine(cluster, node).overloadCarriers(millis(20_000, 20_000)));
          pass(cluster, 3 * SESSION_MS - 600);
          assertThat(fencings(cluster)).isEmpty();
          pass(cluster, 1_000);
          assertThat(fencings(cluster))
              .extracting(ClusterEvent::node)
              .containsExactlyInAnyOrderElementsOf(others);
        });
  }

  @Test
  void aLeadershipReturnsAfterSecondsAndLaterWithEachFailure() {
    SimulatedCluster.run(
        1,
        NODES.size(),
        cluster -> {
          List<Integer> replicas = List.of(cluster.other(), cluster.controller());
          int preferred = replicas.getFirst();
          cluster.createTopic(Requests.topicOn("t", replicas, Map.of()));
          for (long waitMs : List.of(5_000, 20_000, 80_000)) {
            cluster.kill(preferred);
            cluster.await(
                "another replica leads", 1_000, () -> state(cluster).leader() != preferred);
            cluster.begin(preferred).join();
            cluster.await("it is in sync", 5_000, () -> state(cluster).isr().size() == 2);
            assertThat(
                    cluster.await("it leads", 300_000, () -> state(cluster).leader() == preferred))
                .isBetween(waitMs, waitMs + 2_100);
          }
        });
  }

  private static PartitionImage state(SimulatedCluster cluster) {
    return MirroredPair.partition(cluster, "t");
  }
}
