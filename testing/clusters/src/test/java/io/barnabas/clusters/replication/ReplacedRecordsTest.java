package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.replica.Replica;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.WorldEvent.Sent;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/**
 * A leader sends a response from its files to a follower that does not read for a while. Meanwhile
 * the leader is deposed, truncates those files, and fills them with the next leader's batches. The
 * batches differ only in their leader epoch, so the rest of the response has valid offsets and
 * checksums.
 */
public class ReplacedRecordsTest {
  // These brokers are no voters, so the faults between them leave the quorum alone.
  private static final int FIRST = 4;
  private static final int SECOND = 5;
  private static final int FOLLOWER = 6;

  /** So many small batches use up a stream's waiting requests. The others then share a response. */
  private static final int SMALL_BATCHES = 30;

  private static final int BATCHES = 130;
  private static final int LONG_MS = 20_000;

  @Test
  public void aStreamedFollowerRefusesThem() {
    run("always");
  }

  @Test
  void aFetchingFollowerRefusesThem() {
    run("never");
  }

  private static void run(String mode) {
    SimulatedCluster.run(
        1,
        3,
        Map.of("replica.stream.mode", mode, "balancer.mode", "off"),
        cluster -> {
          Uuid topic = start(cluster, mode.equals("always"));
          SimulatedWorld world = cluster.world();
          Replica follower = replica(cluster, FOLLOWER, topic);
          world.cut("n4", "n5");
          stallResponse(cluster, topic);
          long endBefore = follower.view().logEndOffset();

          replaceRecords(cluster, topic);
          world.heal("n4", "n6");
          world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(500));

          assertThat(follower.leaderEpoch()).isZero();
          assertThat(follower.log().latestEpoch().value())
              .as("the follower's last leader epoch")
              .isZero();
          assertThat(follower.view().logEndOffset()).isBetween(endBefore, 1L + SMALL_BATCHES);
          cluster.quorum().heal(FOLLOWER);
          cluster.await("it has all", LONG_MS, () -> follower.highWatermark() == 1 + BATCHES);
          assertThat(follower.log().epochOf(1).value()).isPositive();
        });
  }

  private static Uuid start(SimulatedCluster cluster, boolean isStreamed) throws IOException {
    List<Integer> replicas = List.of(FIRST, SECOND, FOLLOWER);
    for (int id : replicas) {
      cluster.begin(id).join();
      cluster.await("it takes part", LONG_MS, () -> cluster.takesPart(id));
    }
    try (TestClient client = cluster.client(FIRST)) {
      Uuid topic = Requests.createTopicOn(client, "t", replicas);
      assertThat(Requests.produce(client, topic, 0, -1, batch(1)).errorCode()).isZero();
      Replica leader = replica(cluster, FIRST, topic);
      cluster.await("it is streamed", LONG_MS, () -> leader.isStreamedTo(FOLLOWER) == isStreamed);
      return topic;
    }
  }

  /**
   * Leaves the leader in the middle of a long response to a follower that learns of no election.
   */
  private static void stallResponse(SimulatedCluster cluster, Uuid topic) throws IOException {
    SimulatedWorld world = cluster.world();
    cluster.quorum().hang(FOLLOWER);
    world.machine("n6").pause();
    produceAll(cluster, FIRST, topic);
    AtomicBoolean hasAsked = new AtomicBoolean();
    world.observe(event -> {
      if (event instanceof Sent sent
          && sent.machine().equals("n6")
          && AimedFaults.isRequest(sent, ApiKeys.FETCH)
          && !hasAsked.getAndSet(true)) {
        world.silenceOneWay("n4", "n6");
      }
    });
    world.machine("n6").resume();
    cluster.await("the follower asks for more", LONG_MS, hasAsked::get);
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(100));
  }

  private static void replaceRecords(SimulatedCluster cluster, Uuid topic) throws IOException {
    try (TestClient client = cluster.client(1)) {
      Requests.move(client, "t", List.of(SECOND, FIRST, FOLLOWER));
      Requests.electPreferred(client, "t");
    }
    cluster.await("the second leads", LONG_MS, replica(cluster, SECOND, topic)::isLeader);
    produceAll(cluster, SECOND, topic);
    cluster.world().heal("n4", "n5");
    Replica deposed = replica(cluster, FIRST, topic);
    cluster.await(
        "the first leader has the new records",
        LONG_MS,
        () ->
            deposed.log().latestEpoch().value() > 0
                && deposed.view().logEndOffset() == 1 + BATCHES);
  }

  private static void produceAll(SimulatedCluster cluster, int leader, Uuid topic)
      throws IOException {
    try (TestClient client = cluster.client(leader)) {
      for (int i = 0; i < BATCHES; i++) {
        MemoryRecords batch = batch(i < SMALL_BATCHES ? 1 : 5_000);
        assertThat(Requests.produce(client, topic, 0, 1, batch).errorCode()).isZero();
      }
    }
  }

  private static MemoryRecords batch(int bytes) {
    return MemoryRecords.withRecords(
        Compression.NONE, new SimpleRecord(1_800_000_000_000L, new byte[bytes]));
  }

  private static Replica replica(SimulatedCluster cluster, int node, Uuid topic) {
    return cluster.parts(node).replicas().require(topic, 0);
  }
}
