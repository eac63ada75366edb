package io.barnabas.clusters.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.StableReads;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower is away while its leader's compaction removes a transaction, whose marker expires. */
class CompactedMarkersTest {
  private static final int LONG_MS = 60_000;
  private static final int LEADER = 1;
  private static final int AWAY = 3;
  private static final long PAUSE_NANOS = 300_000_000;

  /** Enough to remove a marker twice over. */
  private static final int ROUNDS = 10;

  private static final Map<String, String> COMPACTED_SOON =
      Map.of(
          "cleanup.policy", "compact",
          "delete.retention.ms", "0",
          "segment.ms", "100",
          "min.cleanable.dirty.ratio", "0",
          "message.timestamp.type", "LogAppendTime");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itNeitherHandsOutAbortedRecordsNorHoldsConsumersUp(boolean producerGoesOn) {
    SimulatedCluster.run(
        1,
        3,
        Map.of("log.cleaner.backoff.ms", "100", "transaction.state.log.num.partitions", "1"),
        cluster -> {
          Uuid topic =
              cluster.createTopic(Requests.topicOn("t", List.of(LEADER, 2, AWAY), COMPACTED_SOON));
          TransactionalClient producer = new TransactionalClient(cluster, "producer");
          producer.initialise();
          producer.write("t", 0, "aborted");
          cluster.stop(AWAY);
          producer.endTransaction(false);
          TransactionalClient next =
              producerGoesOn ? producer : new TransactionalClient(cluster, "other");
          next.initialise();
          for (int i = 0; i < ROUNDS; i++) {
            next.write("t", 0, "committed");
            next.endTransaction(true);
            cluster.world().threads().sleep(PAUSE_NANOS);
          }
          assertThat(hasOnlyFirstMarker(cluster, topic)).as("the marker waits for it").isTrue();
          cluster.begin(AWAY).join();
          cluster.await("it is in sync", LONG_MS, () -> state(cluster, topic).isr().contains(AWAY));
          try (TestClient client = cluster.client(cluster.controller())) {
            Requests.move(client, "t", List.of(AWAY));
          }
          cluster.await("it leads", LONG_MS, () -> state(cluster, topic).leader() == AWAY);
          cluster.await("nothing is open", 5_000, () -> StableReads.isStable(cluster, topic, 0));
          assertThat(StableReads.committed(StableReads.fetch(cluster, topic, 0)))
              .containsOnly("committed");
        });
  }

  private static PartitionImage state(SimulatedCluster cluster, Uuid topic) {
    return cluster.newest().partition(topic, 0).orElseThrow();
  }

  /**
   * Whether the leader still has the abort at offset 1, with its outcome, and no record before it.
   */
  private static boolean hasOnlyFirstMarker(SimulatedCluster cluster, Uuid topic) throws Exception {
    try (TestClient client = cluster.client(LEADER)) {
      MemoryRecords records = (MemoryRecords) Requests.fetch(client, topic, 0, 0, 1_000).records();
      return records.records().iterator().next().offset() == 1;
    }
  }
}
