package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A node learns the ends of partitions that are on other nodes only. */
class HighWatermarksElsewhereTest {
  private static final int LEADER = 2;
  private static final int ASKING = 3;
  private static final int RECORDS = 3;

  @Test
  void theLeaderTellsThem() {
    SimulatedCluster.run(
        1,
        3,
        Map.of("min.insync.replicas", "1"),
        cluster -> {
          TopicIdPartition led;
          TopicIdPartition unknown = new TopicIdPartition(new Uuid(7, 7), 0, "unknown");
          try (TestClient client = cluster.client(LEADER)) {
            Uuid topic = Requests.createTopicOn(client, "t", List.of(LEADER));
            led = new TopicIdPartition(topic, 0, "t");
            cluster.await("it leads", 10_000, () -> isWritten(client, topic));
            for (int i = 1; i < RECORDS; i++) {
              assertThat(isWritten(client, topic)).isTrue();
            }
          }
          assertThat(cluster.parts(ASKING).replicas().get(led)).isEmpty();
          assertThat(
                  cluster
                      .parts(ASKING)
                      .replicas()
                      .highWatermarks(LEADER, List.of(led, unknown))
                      .join())
              .isEqualTo(Map.of(led, (long) RECORDS));
        });
  }

  private static boolean isWritten(TestClient client, Uuid topic) {
    try {
      return Requests.produce(client, topic, 0, -1, 10) == Errors.NONE;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
