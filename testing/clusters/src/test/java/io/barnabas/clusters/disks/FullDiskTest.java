package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three whole nodes with a partition on each, some without space for more records. acks=all
 * requires two in-sync replicas.
 */
@Tag("slow")
class FullDiskTest {
  private static final int NODES = 3;
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long AMPLE_BYTES = 1L << 30;

  /** The time for a record that all replicas accept. */
  private static final int USUAL_MS = 100;

  /**
   * The time until the leader is sure that a follower refuses records, and has removed it from the
   * in-sync replicas.
   */
  private static final int NOTICED_MS = 2_000;

  /**
   * The intervals until the next check of the free space, the next check of the disks, and a
   * heartbeat.
   */
  private static final int HANDED_OVER_MS = 1_000 + 250 + 100;

  /** The time until a follower with new free space is trusted and in the ISR again. */
  private static final int BACK_MS = 15_000;

  private final int leader = 1;
  private final int victim = 3;

  private interface Body {
    void run(SimulatedCluster cluster, Uuid topic) throws Exception;
  }

  private void run(long seed, Body body) {
    run(seed, ClusterVersion.NEWEST, body);
  }

  private void run(long seed, ClusterVersion version, Body body) {
    SimulatedCluster.run(
        seed,
        NODES,
        cluster -> {
          version.applyTo(cluster);
          Uuid topic;
          try (TestClient client = cluster.client(cluster.controller())) {
            topic = Requests.createTopicOn(client, "t", List.of(leader, 2, victim));
          }
          cluster.await(
              "its leader has opened it", 1_000, () -> produce(cluster, topic) == Errors.NONE);
          body.run(cluster, topic);
        });
  }

  private static void resize(SimulatedCluster cluster, int node, long bytes) {
    SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(node)).disk();
    disk.resize(bytes);
  }

  private static List<Integer> inSync(SimulatedCluster cluster, Uuid topic) {
    return partition(cluster, topic).isr();
  }

  private static PartitionImage partition(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow();
  }

  private Errors produce(SimulatedCluster cluster, Uuid topic) {
    return produce(cluster, topic, leader);
  }

  private static Errors produce(SimulatedCluster cluster, Uuid topic, int node) {
    return produce(cluster, topic, node, -1);
  }

  private static Errors produce(SimulatedCluster cluster, Uuid topic, int node, int acks) {
    try (TestClient client = cluster.client(node)) {
      return Requests.produce(client, topic, 0, acks, 100);
    } catch (IOException e) {
      return Errors.NETWORK_EXCEPTION;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private void produceWithin(int ms, SimulatedCluster cluster, Uuid topic) {
    produceWithin(ms, cluster, topic, leader);
  }

  private static void produceWithin(int ms, SimulatedCluster cluster, Uuid topic, int node) {
    long begin = cluster.world().clock().nanoTime();
    assertThat(produce(cluster, topic, node)).isEqualTo(Errors.NONE);
    long took = (cluster.world().clock().nanoTime() - begin) / MILLISECOND_NANOS;
    assertThat(took).as("milliseconds until it is acknowledged").isLessThan(ms);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void oneFollowerWithoutSpaceHoldsUpProducersForAMomentOnly(long seed) {
    run(
        seed,
        (cluster, topic) -> {
          resize(cluster, victim, 0);
          produceWithin(NOTICED_MS, cluster, topic);
          assertThat(inSync(cluster, topic)).containsExactly(leader, 2);
          produceWithin(USUAL_MS, cluster, topic);
          resize(cluster, victim, AMPLE_BYTES);
          cluster.await("all are in sync", BACK_MS, () -> inSync(cluster, topic).size() == NODES);
          produceWithin(USUAL_MS, cluster, topic);
        });
  }

  /** Its broker cannot create the log, so it would not fetch until it is removed for its lag. */
  @ParameterizedTest
  @EnumSource
  void aNewReplicaWithoutSpaceDoesNotHoldUpTheFirstRecord(ClusterVersion version) {
    run(
        1,
        version,
        (cluster, earlier) -> {
          resize(cluster, victim, 0);
          produceWithin(NOTICED_MS, cluster, earlier);
          cluster.await(
              "the metadata has the disk as full",
              BACK_MS,
              () -> {
                var broker = cluster.newest().broker(victim).orElseThrow();
                return !broker.hasSpaceIn(broker.directories().getFirst());
              });
          Uuid topic =
              cluster.createTopic(Requests.topicOn("new", List.of(leader, 2, victim), Map.of()));
          cluster.world().threads().sleep(USUAL_MS * MILLISECOND_NANOS);
          produceWithin(USUAL_MS, cluster, topic);
          assertThat(inSync(cluster, topic)).containsExactly(leader, 2);
          resize(cluster, victim, AMPLE_BYTES);
          cluster.await("all are in sync", BACK_MS, () -> inSync(cluster, topic).size() == NODES);
        });
  }

  /** A full disk has free space for a moment whenever records are deleted there. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aFollowerThatHasSpaceForAMomentDoesNotHoldUpProducersEachTime(long seed) {
    run(
        seed,
        (cluster, topic) -> {
          resize(cluster, victim, 0);
          produceWithin(NOTICED_MS, cluster, topic);
          for (int i = 0; i < 5; i++) {
            resize(cluster, victim, AMPLE_BYTES);
            cluster.world().threads().sleep(1_000 * MILLISECOND_NANOS);
            produceWithin(USUAL_MS, cluster, topic);
            resize(cluster, victim, 0);
            produceWithin(USUAL_MS, cluster, topic);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whereNoFollowerHasSpaceTheyStayInSync(long seed) {
    run(
        seed,
        (cluster, topic) -> {
          resize(cluster, 2, 0);
          resize(cluster, victim, 0);
          List<Errors> response = new ArrayList<>();
          var _ =
              cluster
                  .world()
                  .threads()
                  .startVirtual("producer", () -> response.add(produce(cluster, topic)));
          cluster.world().threads().sleep(10_000 * MILLISECOND_NANOS);
          assertThat(response).isEmpty();
          assertThat(inSync(cluster, topic)).hasSize(NODES);
          resize(cluster, 2, AMPLE_BYTES);
          cluster.await(
              "it is acknowledged", NOTICED_MS, () -> response.equals(List.of(Errors.NONE)));
          assertThat(inSync(cluster, topic)).containsExactly(leader, 2);
          // No other replica can accept records, so any one with free space is needed.
          resize(cluster, victim, AMPLE_BYTES);
          resize(cluster, 2, 0);
          produceWithin(2 * NOTICED_MS, cluster, topic);
          assertThat(inSync(cluster, topic)).containsExactly(leader, victim);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whereTheLeaderHasNoSpaceAnotherOneLeadsThatHas(long seed) {
    run(
        seed,
        (cluster, topic) -> {
          resize(cluster, leader, 0);
          awaitLeader(cluster, topic, 2);
          cluster.await("it knows", USUAL_MS, () -> produce(cluster, topic, 2, 1) == Errors.NONE);
          produceWithin(NOTICED_MS, cluster, topic, 2);
          assertThat(produce(cluster, topic, leader)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
          assertThat(inSync(cluster, topic)).containsExactly(2, victim);
          resize(cluster, leader, AMPLE_BYTES);
          cluster.await("all are in sync", BACK_MS, () -> inSync(cluster, topic).size() == NODES);
          assertThat(partition(cluster, topic).leader()).isEqualTo(2);
        });
  }

  /** The leadership moves once to the last replica with free space, and does not circulate. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whereNobodyHasSpaceTheLeaderStays(long seed) {
    run(
        seed,
        (cluster, topic) -> {
          resize(cluster, leader, 0);
          awaitLeader(cluster, topic, 2);
          resize(cluster, 2, 0);
          awaitLeader(cluster, topic, victim);
          resize(cluster, victim, 0);
          int epoch = partition(cluster, topic).leaderEpoch();
          for (int i = 0; i < 30; i++) {
            assertThat(produce(cluster, topic, victim)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            cluster.world().threads().sleep(1_000 * MILLISECOND_NANOS);
          }
          assertThat(partition(cluster, topic).leaderEpoch()).isEqualTo(epoch);
          resize(cluster, leader, AMPLE_BYTES);
          cluster.await(
              "the one with room leads",
              BACK_MS,
              () -> partition(cluster, topic).leader() == leader);
        });
  }

  /** Waits for a leader. Meanwhile the previous ones must refuse records. */
  private static void awaitLeader(SimulatedCluster cluster, Uuid topic, int expected) {
    cluster.await(
        "broker %s leads".formatted(expected),
        HANDED_OVER_MS,
        () -> {
          int now = partition(cluster, topic).leader();
          if (now != expected) {
            assertThat(produce(cluster, topic, now)).isNotEqualTo(Errors.NONE);
          }
          return now == expected;
        });
  }
}
