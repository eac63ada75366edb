package io.barnabas.clusters.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.StableReads;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key is deleted while a follower is away for longer than delete.retention.ms. */
class TombstonesTest {
  private static final int LONG_MS = 60_000;
  private static final int AWAY = 3;
  private static final List<Integer> REPLICAS = List.of(1, 2, AWAY);
  private static final long PAUSE_NANOS = 300_000_000;

  /** Enough to remove a tombstone twice over. */
  private static final int PASSES = 8;

  private static final String KEY = "deleted";
  private static final String TOMBSTONE = "tombstone";
  private static final Map<String, String> SETTINGS = Map.of("log.cleaner.backoff.ms", "100");

  private static final Map<String, String> COMPACTED_SOON =
      Map.of(
          "cleanup.policy", "compact",
          "delete.retention.ms", "0",
          "segment.ms", "100",
          "min.cleanable.dirty.ratio", "0",
          "message.timestamp.type", "LogAppendTime");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theKeyStaysDeletedWhenThatFollowerLeads(boolean leaderChangesMeanwhile) {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          Uuid topic = deleteKeyWithoutFollower(cluster);
          if (leaderChangesMeanwhile) {
            cluster.stop(1);
            cluster.begin(1).join();
            cluster.await("2 leads", LONG_MS, () -> state(cluster, topic).leader() == 2);
            cluster.await("1 is back", LONG_MS, () -> state(cluster, topic).isr().contains(1));
          }
          bringBack(cluster, topic);
          try (TestClient client = cluster.client(cluster.controller())) {
            Requests.move(client, "t", List.of(AWAY));
          }
          cluster.await("it leads", LONG_MS, () -> state(cluster, topic).leader() == AWAY);
          compact(cluster, topic);
          assertThat(recordsOfKey(cluster, AWAY, topic)).isEmpty();
        });
  }

  @Test
  void allReplicasKeepTheTombstoneUntilTheLastOneHasCompactedIt() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          Uuid topic = deleteKeyWithoutFollower(cluster);
          assertThat(recordsOfKey(cluster, 1, topic)).containsExactly(TOMBSTONE);
          assertThat(recordsOfKey(cluster, 2, topic)).containsExactly(TOMBSTONE);
          bringBack(cluster, topic);
          compact(cluster, topic);
          for (int replica : REPLICAS) {
            assertThat(recordsOfKey(cluster, replica, topic)).as("at %s", replica).isEmpty();
          }
        });
  }

  @Test
  void aReplicaThatIsNoLongerAssignedKeepsNoTombstone() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          Uuid topic = deleteKeyWithoutFollower(cluster);
          try (TestClient client = cluster.client(cluster.controller())) {
            Requests.move(client, "t", List.of(1, 2));
          }
          cluster.await("it is gone", LONG_MS, () -> state(cluster, topic).replicas().size() == 2);
          compact(cluster, topic);
          assertThat(recordsOfKey(cluster, 1, topic)).isEmpty();
          assertThat(recordsOfKey(cluster, 2, topic)).isEmpty();
        });
  }

  private static Uuid deleteKeyWithoutFollower(SimulatedCluster cluster) throws Exception {
    Uuid topic = cluster.createTopic(Requests.topicOn("t", REPLICAS, COMPACTED_SOON));
    write(cluster, topic, KEY, "value");
    cluster.stop(AWAY);
    write(cluster, topic, KEY, null);
    compact(cluster, topic);
    return topic;
  }

  private static void bringBack(SimulatedCluster cluster, Uuid topic) throws Exception {
    compact(cluster, topic);
    cluster.begin(AWAY).join();
    cluster.await("it is in sync", LONG_MS, () -> state(cluster, topic).isr().contains(AWAY));
  }

  /** Each record begins a segment, and the cleaner takes the one before. */
  private static void compact(SimulatedCluster cluster, Uuid topic) throws IOException {
    for (int i = 0; i < PASSES; i++) {
      cluster.world().threads().sleep(PAUSE_NANOS);
      write(cluster, topic, "other", "value");
    }
  }

  private static void write(
      SimulatedCluster cluster, Uuid topic, String key, @Nullable String value) throws IOException {
    SimpleRecord record =
        new SimpleRecord(key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8));
    MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, record);
    try (TestClient client = cluster.client(state(cluster, topic).leader())) {
      assertThat(Errors.forCode(Requests.produce(client, topic, 0, -1, batch).errorCode()))
          .isEqualTo(Errors.NONE);
    }
  }

  private static List<String> recordsOfKey(SimulatedCluster cluster, int node, Uuid topic)
      throws IOException {
    PartitionData response = StableReads.fetchFrom(cluster, node, topic, 0);
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    List<String> values = new ArrayList<>();
    for (Record record : ((Records) response.records()).records()) {
      if (record.key().equals(ByteBuffer.wrap(KEY.getBytes(UTF_8)))) {
        values.add(record.hasValue() ? UTF_8.decode(record.value()).toString() : TOMBSTONE);
      }
    }
    return values;
  }

  private static PartitionImage state(SimulatedCluster cluster, Uuid topic) {
    return cluster.newest().partition(topic, 0).orElseThrow();
  }
}
