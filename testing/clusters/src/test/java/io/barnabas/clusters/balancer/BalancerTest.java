package io.barnabas.clusters.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three whole nodes, and a fourth broker, with a balancer that is quick to act. */
@Tag("slow")
class BalancerTest {
  private static final long RATE = 500_000;
  private static final int BATCH_BYTES = 100_000;
  static final Map<String, String> QUICK =
      Map.of(
          "balancer.check.interval.ms",
          "200",
          "balancer.heal.after.ms",
          "3000",
          "balancer.settle.ms",
          "1000",
          "balancer.throttle.bytes.per.second",
          Long.toString(RATE));

  private static Collection<PartitionImage> partitions(SimulatedCluster cluster, Uuid topic) {
    return cluster.newest().topicById(topic).orElseThrow().partitions().values();
  }

  static long count(SimulatedCluster cluster, Uuid topic, Predicate<PartitionImage> which) {
    return partitions(cluster, topic).stream().filter(which).count();
  }

  private static Optional<Cause.Type> stall(SimulatedCluster cluster) {
    return cluster.newest().balancer().stall().map(Cause::type);
  }

  private static void awaitFilled(SimulatedCluster cluster, long limitMs) {
    cluster.await(
        "the new broker has its share",
        limitMs,
        () -> {
          ClusterImage image = cluster.newest();
          return image.broker(4).isPresent() && !image.balancer().has(Mark.Kind.FILLING, 4);
        });
  }

  private static void ask(SimulatedCluster cluster, BalancerRequest request) throws IOException {
    ask(cluster, cluster.other(), request);
  }

  static void ask(SimulatedCluster cluster, int node, BalancerRequest request) throws IOException {
    try (TestClient client = cluster.client(node)) {
      AlterPartitionReassignmentsResponseData response =
          client.call(
              ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
              1,
              request.addTo(new AlterPartitionReassignmentsRequestData()),
              AlterPartitionReassignmentsResponseData.class);
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    }
  }

  static void sleep(SimulatedCluster cluster, long ms) {
    cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  @Test
  void aFourthBrokerLeadsThreeOfTwelvePartitions() {
    SimulatedCluster.run(
        1,
        3,
        QUICK,
        cluster -> {
          cluster.createTopic("idle", 50, 3);
          Uuid orders = cluster.createTopic("orders", 12, 3);
          cluster.begin(4).join();
          awaitFilled(cluster, 30_000);
          assertThat(count(cluster, orders, each -> each.leader() == 4)).isEqualTo(3);
          assertThat(count(cluster, orders, each -> each.isr().contains(4))).isEqualTo(9);
          assertThat(stall(cluster)).isEmpty();
        });
  }

  @Test
  void theReplicasOfALostControllerAreReplacedOnceThereIsABrokerForThem() {
    SimulatedCluster.run(
        2,
        3,
        QUICK,
        cluster -> {
          Uuid topic = cluster.createTopic("t", 6, 3);
          int lost = cluster.controller();
          cluster.crash(lost);
          cluster.await(
              "it says why",
              20_000,
              () -> stall(cluster).equals(Optional.of(Cause.Type.NO_TARGET)));
          cluster.begin(4).join();
          cluster.await(
              "all are whole again",
              30_000,
              () ->
                  count(
                          cluster,
                          topic,
                          each -> each.isr().size() == 3 && !each.replicas().contains(lost))
                      == 6);
          cluster.await("the stall ends", 5_000, () -> stall(cluster).isEmpty());
        });
  }

  /** Ten megabytes take twenty seconds, although producers write four times as fast. */
  @Test
  void aCopyGainsOnProducersAtTheThrottlesRate() {
    SimulatedCluster.run(
        3,
        3,
        QUICK,
        cluster -> {
          Uuid topic =
              cluster.createTopic(
                  Requests.topicOn(
                      "t",
                      List.of(cluster.controller(), cluster.other()),
                      Map.of("min.insync.replicas", "1")));
          int leader = partitions(cluster, topic).iterator().next().leader();
          try (TestClient client = cluster.client(leader)) {
            for (int i = 0; i < 100; i++) {
              assertThat(Requests.produce(client, topic, 0, -1, BATCH_BYTES))
                  .isEqualTo(Errors.NONE);
            }
            cluster.begin(4).join();
            cluster.crash(cluster.other());
            cluster.await(
                "it begins",
                20_000,
                () -> count(cluster, topic, PartitionImage::isReassigning) == 1);
            long begin = cluster.world().clock().nanoTime();
            long tookMs = 0;
            while (count(cluster, topic, PartitionImage::isReassigning) == 1 && tookMs < 40_000) {
              assertThat(Requests.produce(client, topic, 0, -1, BATCH_BYTES))
                  .isEqualTo(Errors.NONE);
              sleep(cluster, 50);
              tookMs = TimeUnit.NANOSECONDS.toMillis(cluster.world().clock().nanoTime() - begin);
            }
            assertThat(tookMs).isBetween(15_000L, 25_000L);
          }
          assertThat(cluster.newest().configs().values())
              .allSatisfy(configs ->
                  assertThat(configs.keySet()).noneMatch(name -> name.contains("throttled")));
        });
  }

  @Test
  void aBrokerInMaintenanceLeadsNothingAndKeepsItsReplicas() {
    SimulatedCluster.run(
        4,
        3,
        QUICK,
        cluster -> {
          cluster.begin(4).join();
          Uuid topic = cluster.createTopic("t", 8, 3);
          ask(cluster, new BalancerRequest.Maintenance(4, true));
          assertThat(count(cluster, topic, each -> each.leader() == 4)).isZero();
          assertThat(count(cluster, topic, each -> each.isr().contains(4))).isEqualTo(6);
          cluster.stop(4);
          sleep(cluster, 8_000);
          assertThat(count(cluster, topic, each -> each.replicas().contains(4))).isEqualTo(6);
          cluster.begin(4).join();
          cluster.await(
              "it is in sync",
              10_000,
              () -> count(cluster, topic, each -> each.isr().contains(4)) == 6);
          ask(cluster, new BalancerRequest.Maintenance(4, false));
          assertThat(count(cluster, topic, each -> each.leader() == 4)).isEqualTo(2);
        });
  }

  @Test
  void aPausedBalancerBeginsNothingAndSaysSo() {
    SimulatedCluster.run(
        5,
        3,
        QUICK,
        cluster -> {
          Uuid topic = cluster.createTopic("t", 12, 3);
          ask(cluster, new BalancerRequest.Pause());
          cluster.begin(4).join();
          cluster.await(
              "it says why",
              10_000,
              () -> stall(cluster).equals(Optional.of(Cause.Type.BALANCER_PAUSED)));
          assertThat(count(cluster, topic, each -> each.replicas().contains(4))).isZero();
          ask(cluster, new BalancerRequest.Resume());
          awaitFilled(cluster, 30_000);
          assertThat(count(cluster, topic, each -> each.leader() == 4)).isEqualTo(3);
        });
  }
}
