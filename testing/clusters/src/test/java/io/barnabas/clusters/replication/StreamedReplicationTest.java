package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.log.batch.Origin;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.records.fetch.RecordsDeclarations;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three whole nodes in exact time: a round trip takes 10 ms and an fsync 1 ms. Records are appended
 * directly on node 1, so a latency is that of replication alone.
 */
class StreamedReplicationTest {
  private static final long ROUND_TRIP_MICROS = 10_000;
  private static final long FSYNC_MICROS = 1_000;
  private static final long CYCLE_MICROS = ROUND_TRIP_MICROS + 2 * FSYNC_MICROS;
  private static final long SPACING_MICROS = CYCLE_MICROS / 12;

  /** Each turn of a simulated thread takes up to two microseconds. */
  private static final long TURNS_MICROS = 200;

  private static final int LONG_MS = 20_000;
  private static final String MODE = "replica.stream.mode";

  /** A test that sets this gets a separate listener for nodes, NODES. */
  private static final String PROTOCOLS = "listener.security.protocol.map";

  private interface Body {
    void run(Run run) throws Exception;
  }

  private static void run(Map<String, String> settings, Body body) {
    run(ROUND_TRIP_MICROS, settings, body);
  }

  private static void run(long roundTripMicros, Map<String, String> settings, Body body) {
    SimulationOptions options =
        SimulationOptions.defaults()
            .withNetwork(exactly(roundTripMicros / 2), 16 << 20)
            .withDiskDelays(exactly(0), exactly(FSYNC_MICROS));
    SimulatedWorld world = new SimulatedWorld(1, options);
    RunEnd end =
        world.run(() -> {
          SimulatedCluster cluster =
              new SimulatedCluster(world, 3, settings.containsKey(PROTOCOLS), settings);
          cluster.startAll();
          Run run;
          try (TestClient client = cluster.client(1)) {
            run = new Run(cluster, Requests.createTopicOn(client, "t", List.of(1, 2, 3)));
          }
          cluster.await(
              "node 1 has the replica",
              LONG_MS,
              () ->
                  cluster
                      .parts(1)
                      .replicas()
                      .get(new TopicPartition("t", 0))
                      .filter(Replica::isLeader)
                      .isPresent());
          // The journals and the streams begin.
          run.produce(20, 100_000, 1);
          body.run(run);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static DelayRange exactly(long micros) {
    return DelayRange.ofMicros(micros, micros);
  }

  private record Run(SimulatedCluster cluster, Uuid topic) {
    Replica replica(int node) {
      return cluster.parts(node).replicas().require(topic, 0);
    }

    long micros() {
      return TimeUnit.NANOSECONDS.toMicros(cluster.world().clock().nanoTime());
    }

    void sleep(long micros) {
      cluster.world().threads().sleep(TimeUnit.MICROSECONDS.toNanos(micros));
    }

    List<Integer> streamed() {
      return List.of(2, 3).stream().filter(replica(1)::isStreamedTo).toList();
    }

    PartitionImage state() {
      return cluster.newest().partition(topic, 0).orElseThrow();
    }

    long count(int node, String counter, String... labels) {
      return cluster.world().machine("n" + node).counters().count(counter, labels).sum();
    }

    /** Appends batches at an interval, and returns the microseconds until each was acknowledged. */
    List<Long> produce(int batches, long intervalMicros, int bytes) {
      List<Long> latencies = new ArrayList<>();
      Runnable producer =
          () -> {
            for (int i = 0; i < batches; i++) {
              var batch =
                  MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
              long began = micros();
              replica(1)
                  .append(batch.buffer(), Origin.CLIENT, Acks.ALL)
                  .whenAcknowledged(
                      error -> latencies.add(error == Errors.NONE ? micros() - began : -1));
              sleep(intervalMicros);
            }
          };
      cluster.world().machine("n1").threads().startPlatform("producer", producer).join();
      cluster.await("all are acknowledged", LONG_MS, () -> latencies.size() == batches);
      assertThat(latencies).doesNotContain(-1L);
      return latencies;
    }

    void setMode(String node, String mode) throws IOException {
      try (TestClient client = cluster.client(1)) {
        assertThat(Requests.alterBroker(client, node, MODE, mode)).isEqualTo(Errors.NONE);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {4_900, 2_450, 1_100})
  void aRecordNeedsOneRoundTripAndAtMostTwoFsyncs(long intervalMicros) {
    run(
        Map.of(),
        run -> {
          assertThat(run.streamed()).containsExactly(2, 3);
          assertThat(run.produce(100, intervalMicros, 100))
              .allSatisfy(micros ->
                  assertThat(micros)
                      .isBetween(ROUND_TRIP_MICROS + FSYNC_MICROS, CYCLE_MICROS + TURNS_MICROS));
        });
  }

  @Test
  void withFetchARecordNeedsUpToTwoRoundTrips() {
    run(
        Map.of(MODE, "never"),
        run ->
            assertThat(Collections.max(run.produce(100, 1_100, 100)))
                .isGreaterThan(2 * ROUND_TRIP_MICROS));
  }

  @Test
  void underHeavyLoadResponsesGrowAndARecordWaitsForOneSpacingMore() {
    run(
        Map.of(),
        run -> {
          long before = run.count(1, "requests", "Fetch", "18");
          assertThat(Collections.max(run.produce(1_000, 100, 100)))
              .isLessThanOrEqualTo(CYCLE_MICROS + SPACING_MICROS + TURNS_MICROS);
          assertThat(run.count(1, "requests", "Fetch", "18") - before).isLessThan(2 * 200);
        });
  }

  @Test
  void onePartitionCarriesAtLeastTwiceAsMuchAsWithFetch() {
    List<Long> micros = new ArrayList<>();
    for (String mode : List.of("never", "auto")) {
      run(
          Map.of(MODE, mode, "replica.fetch.max.bytes", "32768"),
          run -> micros.add(Collections.max(run.produce(200, 0, 8_000))));
    }
    assertThat(micros.getFirst()).isGreaterThan(3 * micros.getLast());
  }

  /** The load is twice what fetches of replica.fetch.max.bytes would carry. */
  @ParameterizedTest
  @ValueSource(strings = {"1", "4"})
  void aFollowerCatchesUpUnderALoadThatOnlyAStreamCarries(String fetchers) {
    run(
        Map.of(
            "replica.fetch.max.bytes", "32768",
            "replica.fetch.response.max.bytes", "262144",
            "num.replica.fetchers", fetchers,
            "replica.lag.time.max.ms", "1000"),
        run -> {
          run.cluster().world().machine("n3").pause();
          run.produce(1, 0, 100);
          assertThat(run.replica(1).inSyncReplicas()).containsExactly(1, 2);
          var load =
              run.cluster()
                  .world()
                  .threads()
                  .startVirtual("load", () -> run.produce(1_500, 1_500, 8_000));
          run.sleep(200_000);
          run.cluster().world().machine("n3").resume();
          run.sleep(2_000_000);
          assertThat(run.replica(1).inSyncReplicas()).containsExactlyInAnyOrder(1, 2, 3);
          assertThat(run.streamed()).containsExactly(2, 3);
          load.join();
        });
  }

  /** With slow fsyncs, the stream to node 2 carries more than fetches of the configured size. */
  @Test
  void aFollowerWithoutAStreamCatchesUpWithOneThatIsStreamed() {
    run(
        200,
        Map.of(
            "replica.fetch.max.bytes", "32768",
            "replica.fetch.response.max.bytes", "262144",
            "replica.lag.time.max.ms", "1000"),
        run -> {
          run.setMode("2", "always");
          run.cluster().await("node 2 is streamed", LONG_MS, () -> !run.streamed().isEmpty());
          run.cluster().world().machine("n3").pause();
          run.produce(1, 0, 100);
          assertThat(run.replica(1).inSyncReplicas()).containsExactly(1, 2);
          for (String node : List.of("n2", "n3")) {
            run.cluster().world().machine(node).disk().slowDown(exactly(5_000));
          }
          var load =
              run.cluster()
                  .world()
                  .threads()
                  .startVirtual("load", () -> run.produce(1_500, 1_500, 8_000));
          run.sleep(200_000);
          run.cluster().world().machine("n3").resume();
          run.sleep(2_000_000);
          assertThat(run.replica(1).inSyncReplicas()).containsExactlyInAnyOrder(1, 2, 3);
          assertThat(run.streamed()).containsExactly(2);
          load.join();
        });
  }

  @Test
  void autoKeepsFetchBetweenNodesThatAreClose() {
    run(
        200,
        Map.of(),
        run -> {
          assertThat(run.streamed()).isEmpty();
          assertThat(run.count(2, TrafficCounters.STREAMED_IN)).isZero();
          var heap = run.cluster().world().machine("n2").heap();
          assertThat(heap.of(RecordsDeclarations.STREAM_WINDOWS).usedBytes()).isZero();
          run.setMode("", "always");
          run.cluster().await("both are streamed", LONG_MS, () -> run.streamed().size() == 2);
          run.setMode("", "auto");
          run.cluster().await("both fetch", LONG_MS, () -> run.streamed().isEmpty());
        });
  }

  /** It switches all nodes, only the leader, or only one follower. */
  @ParameterizedTest
  @ValueSource(strings = {"", "1", "2"})
  void switchingStreamsOffAndOnUnderLoadKeepsTheIsr(String node) {
    run(
        Map.of("replica.lag.time.max.ms", "1000"),
        run -> {
          int partitionEpoch = run.state().partitionEpoch();
          List<Long> latencies = new ArrayList<>();
          var load =
              run.cluster()
                  .world()
                  .threads()
                  .startVirtual("load", () -> latencies.addAll(run.produce(400, 5_000, 100)));
          run.sleep(200_000);
          run.setMode(node, "never");
          run.sleep(500_000);
          assertThat(run.streamed()).isEqualTo(node.equals("2") ? List.of(3) : List.of());
          run.setMode(node, "auto");
          load.join();
          assertThat(run.streamed()).containsExactly(2, 3);
          assertThat(Collections.max(latencies)).isLessThan(4 * CYCLE_MICROS);
          assertThat(run.state().partitionEpoch()).isEqualTo(partitionEpoch);
          assertThat(run.count(2, TrafficCounters.STREAM_FALLBACKS)).isOne();
        });
  }

  @Test
  void anExpiringSaslSessionDelaysRecordsOnlyForANewConnection() {
    run(
        Map.of(
            PROTOCOLS,
            "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms",
            "PLAIN",
            "sasl.mechanism.inter.broker.protocol",
            "PLAIN",
            "listener.name.nodes.plain.sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=node"
                + " password=good user_node=good;",
            "connections.max.reauth.ms",
            "8000"),
        run -> {
          assertThat(run.streamed()).containsExactly(2, 3);
          assertThat(Collections.max(run.produce(80, 50_000, 100))).isLessThan(10 * CYCLE_MICROS);
          assertThat(run.count(2, TrafficCounters.STREAM_FALLBACKS)).isOne();
          run.cluster().await("both are streamed", LONG_MS, () -> run.streamed().size() == 2);
        });
  }

  @Test
  void aConsumerOfAFollowerGetsARecordHalfARoundTripAfterItsCommit() {
    run(
        Map.of(),
        run -> {
          try (TestClient consumer = run.cluster().client(2)) {
            assertThat(Requests.fetch(consumer, run.topic(), 0, 0, 0).errorCode()).isZero();
          }
          run.produce(1, 0, 100);
          run.sleep(100_000);
          List<Long> rises = new ArrayList<>();
          var _ = run.replica(1).onHighWatermark(() -> rises.add(run.micros()));
          var _ = run.replica(2).onHighWatermark(() -> rises.add(run.micros()));
          run.produce(1, 0, 100);
          run.sleep(100_000);
          assertThat(rises).hasSize(2);
          assertThat(rises.getLast() - rises.getFirst())
              .isLessThanOrEqualTo(ROUND_TRIP_MICROS / 2 + TURNS_MICROS);
        });
  }

  @Test
  void aStalledFollowerDoesNotDelayTheOtherAndIsStreamedAgainAfterItHasCaughtUp() {
    run(
        Map.of("replica.lag.time.max.ms", "1000"),
        run -> {
          run.cluster().world().machine("n3").pause();
          var load =
              run.cluster()
                  .world()
                  .threads()
                  .startVirtual("load", () -> run.produce(100, 5_000, 100));
          run.sleep(100 * 5_000 + CYCLE_MICROS);
          assertThat(run.replica(2).view().acknowledgedEnd()).isEqualTo(120);
          load.join();
          assertThat(run.replica(1).inSyncReplicas()).containsExactly(1, 2);
          assertThat(run.streamed()).containsExactly(2);
          run.cluster().world().machine("n3").resume();
          run.cluster().await("both are streamed", LONG_MS, () -> run.streamed().size() == 2);
          assertThat(run.replica(3).view().logEndOffset()).isEqualTo(120);
        });
  }

  @Test
  void anIdleStreamExchangesAsManyMessagesAsAnIdleFetcherAndShowsTheSameRequestTime() {
    run(
        Map.of(),
        run -> {
          long before = run.count(1, "requests", "Fetch", "18");
          run.sleep(40_000_000);
          // Each follower sends two requests a second, and measures the round trip every five.
          assertThat(run.count(1, "requests", "Fetch", "18") - before).isBetween(166L, 180L);
          assertThat(run.streamed()).containsExactly(2, 3);
          assertThat(run.count(2, TrafficCounters.STREAM_FALLBACKS)).isZero();
          var counters = run.cluster().world().machine("n1").counters();
          var times = counters.durations("request-time", "FetchFollower");
          assertThat(times.totalNanos() / times.count()).isLessThan(500_000_000);
        });
  }

  @Test
  void aDeletionOfRecordsReachesStreamedFollowersAtOnce() {
    run(
        Map.of(),
        run -> {
          long began = run.micros();
          assertThat(run.replica(1).deleteRecords(10).join()).isEqualTo(10);
          assertThat(run.micros() - began).isLessThan(5 * CYCLE_MICROS);
          assertThat(run.replica(2).log().checkpointedStartOffset()).isEqualTo(10);
          assertThat(run.count(2, TrafficCounters.STREAM_FALLBACKS)).isZero();
        });
  }

  /** The new leader already leads another topic, so the followers have connections to it. */
  @Test
  void aChangeOfTheLeaderIsNoSlowerThanWithFetch() {
    List<Long> micros = new ArrayList<>();
    for (String mode : List.of("never", "auto")) {
      run(
          Map.of(MODE, mode),
          run -> {
            try (TestClient client = run.cluster().client(2)) {
              Requests.createTopicOn(client, "other", List.of(2, 3, 1));
              Requests.move(client, "t", List.of(2, 3, 1));
              run.sleep(3_000_000);
              long began = run.micros();
              Requests.electPreferred(client, "t");
              while (Requests.produce(client, run.topic(), 0, -1, 100) != Errors.NONE) {
                run.sleep(100);
              }
              micros.add(run.micros() - began);
            }
          });
    }
    assertThat(micros.getLast()).isLessThanOrEqualTo(micros.getFirst());
  }
}
