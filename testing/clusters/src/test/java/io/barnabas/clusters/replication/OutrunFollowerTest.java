package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.log.producer.ProducerTimes;
import io.barnabas.world.simulated.DelayRange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Retention on the leader is quicker than a full truncation on a follower's slow disk. */
class OutrunFollowerTest {
  private static final int LEADER = 1;
  private static final int SLOW = 4;
  private static final Map<String, String> NODES = Map.of("log.retention.check.interval.ms", "100");
  private static final Map<String, String> TOPIC =
      Map.of("segment.ms", "100", "retention.bytes", "1", "min.insync.replicas", "1");

  @Test
  void theFollowerCatchesUpAndRetentionContinues() {
    SimulatedCluster.run(
        1,
        3,
        NODES,
        cluster -> {
          try (TestClient client = cluster.client(LEADER)) {
            Uuid topic = returnBehindLogStart(cluster, client);
            produceUntil(cluster, client, topic, 20, () -> isInSync(cluster, topic));
            long start = logStart(cluster, topic);
            produceUntil(cluster, client, topic, 3, () -> logStart(cluster, topic) > start);
          }
        });
  }

  @Test
  void retentionWaitsOnlyForAWhileIfTheFollowerDoesNotCatchUp() {
    SimulatedCluster.run(
        1,
        3,
        NODES,
        cluster -> {
          try (TestClient client = cluster.client(LEADER)) {
            Uuid topic = returnBehindLogStart(cluster, client);
            produceUntil(cluster, client, topic, 20, () -> isTruncating(cluster, topic));
            cluster.crash(SLOW);
            long start = logStart(cluster, topic);
            produceUntil(cluster, client, topic, 31, () -> logStart(cluster, topic) > start);
          }
        });
  }

  private static Uuid returnBehindLogStart(SimulatedCluster cluster, TestClient client)
      throws IOException {
    cluster.begin(SLOW).join();
    cluster.await("the broker has joined", 10_000, () -> cluster.takesPart(SLOW));
    Uuid topic = cluster.createTopic(Requests.topicOn("t", List.of(LEADER, SLOW), TOPIC));
    cluster.stop(SLOW);
    produceUntil(cluster, client, topic, 5, () -> logStart(cluster, topic) > 10);
    // A truncation deletes this file, and appends do not use it.
    cluster
        .world()
        .machine(SimulatedCluster.machine(SLOW))
        .disk()
        .hang(DelayRange.ofMicros(400_000, 400_000), path -> path.endsWith(ProducerTimes.FILE));
    var _ = cluster.begin(SLOW);
    return topic;
  }

  private static boolean isTruncating(SimulatedCluster cluster, Uuid topic) {
    return cluster.takesPart(SLOW)
        && cluster.parts(SLOW).replicas().all().stream()
            .anyMatch(it -> it.id().topicId().equals(topic) && it.view().logStartOffset() > 0);
  }

  private static boolean isInSync(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(LEADER).partition(topic, 0).orElseThrow().isr().contains(SLOW);
  }

  private static long logStart(SimulatedCluster cluster, Uuid topic) {
    return cluster.parts(LEADER).replicas().require(topic, 0).view().logStartOffset();
  }

  private static void produceUntil(
      SimulatedCluster cluster,
      TestClient client,
      Uuid topic,
      int limitSeconds,
      BooleanSupplier condition)
      throws IOException {
    long endNanos = cluster.world().clock().nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
    while (!condition.getAsBoolean()) {
      assertThat(cluster.world().clock().nanoTime()).as("the time").isLessThan(endNanos);
      assertThat(Requests.produce(client, topic, 0, 1, 10)).isEqualTo(Errors.NONE);
      cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(40));
    }
  }
}
