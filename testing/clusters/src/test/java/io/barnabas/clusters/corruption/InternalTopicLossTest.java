package io.barnabas.clusters.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.segment.Segment;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A single node cannot read one of the three batches of a topic that holds its own state. */
class InternalTopicLossTest {
  private static final int BATCHES = 3;

  /** The key of a record type that no coordinator knows, so that each skips the record. */
  private static final byte[] KEY = {127, 0};

  @ParameterizedTest
  @ValueSource(
      strings = {
        "__consumer_offsets",
        "__transaction_state",
        "__share_group_state",
        "__remote_segments",
        "_schemas"
      })
  void thePartitionWaitsUntilAnOperatorGivesUpTheBatch(String topic) {
    for (int lostBatch : List.of(1, BATCHES - 1)) {
      SimulatedCluster.run(
          1,
          1,
          cluster -> {
            TopicIdPartition id = createWithBatches(cluster, topic);
            cluster.stop(1);
            flipBit(cluster, id, lostBatch);
            cluster.startAll();
            cluster.world().threads().sleep(TimeUnit.MINUTES.toNanos(1));
            assertThat(leader(cluster, id)).as("after the loss of batch %s", lostBatch).isEmpty();

            try (TestClient client = cluster.client(1)) {
              assertThat(Requests.electUncleanly(client, topic)).isEqualTo(Errors.NONE);
            }
            cluster.await("it is served", 30_000, () -> leader(cluster, id).isPresent());
            assertThat(leader(cluster, id).orElseThrow().view().logEndOffset()).isEqualTo(BATCHES);
          });
    }
  }

  private static TopicIdPartition createWithBatches(SimulatedCluster cluster, String topic)
      throws IOException {
    Map<String, String> settings =
        topic.equals(ShareStateTopic.NAME)
            ? Map.of("cleanup.policy", "delete", "retention.ms", "-1")
            : Map.of("cleanup.policy", "compact", "unclean.leader.election.enable", "false");
    Uuid topicId = cluster.createTopic(Requests.topicOn(topic, List.of(1), settings));
    TopicIdPartition id = new TopicIdPartition(topicId, 0, topic);
    cluster.await("it is served", 30_000, () -> leader(cluster, id).isPresent());
    for (int i = 0; i < BATCHES; i++) {
      var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(KEY, new byte[20]));
      var _ =
          leader(cluster, id)
              .orElseThrow()
              .append(
                  batch.buffer(),
                  Origin.COORDINATOR,
                  Acks.ALL,
                  OptionalInt.empty(),
                  Optional.empty());
    }
    return id;
  }

  private static void flipBit(SimulatedCluster cluster, TopicIdPartition id, int batch)
      throws IOException {
    SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(1)).disk();
    Path segment =
        ScriptedPartition.FOLDER
            .resolveSibling(id.topicPartition().toString())
            .resolve(Segment.name(0, ".log"));
    disk.corrupt(segment, disk.size(segment) / BATCHES * (batch + 1) - 3, 1);
  }

  private static Optional<Replica> leader(SimulatedCluster cluster, TopicIdPartition id) {
    int epoch = cluster.newest().partition(id.topicId(), 0).orElseThrow().leaderEpoch();
    return cluster.parts(1).replicas().get(id).filter(replica -> replica.leadsIn(epoch));
  }
}
