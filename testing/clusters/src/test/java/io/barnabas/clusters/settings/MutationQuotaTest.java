package io.barnabas.clusters.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Clients that create and delete more partitions than their quota lets them. */
class MutationQuotaTest {
  private static final int TIMEOUT_MS = 30_000;

  /** What became of a request, and the throttle time in its response. */
  private record Outcome(Errors error, int throttleMs) {}

  /** One partition in a second; 11 at once, as with Kafka. */
  private static void limit(TestClient client) throws IOException {
    Requests.setQuota(client, "user", "ANONYMOUS", "controller_mutation_rate", 1);
  }

  private static Outcome create(TestClient client, int version, String name, int partitions)
      throws IOException {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request.topics().add(Requests.topic(name, partitions, 1, Map.of()));
    CreateTopicsResponseData response =
        client.call(ApiKeys.CREATE_TOPICS, version, request, CreateTopicsResponseData.class);
    return new Outcome(
        Errors.forCode(response.topics().iterator().next().errorCode()), response.throttleTimeMs());
  }

  private static Outcome delete(TestClient client, int version, String name) throws IOException {
    DeleteTopicsResponseData response =
        client.call(
            ApiKeys.DELETE_TOPICS,
            version,
            new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setTopicNames(List.of(name)),
            DeleteTopicsResponseData.class);
    return new Outcome(
        Errors.forCode(response.responses().iterator().next().errorCode()),
        response.throttleTimeMs());
  }

  private static Outcome grow(TestClient client, int version, String name, int partitions)
      throws IOException {
    CreatePartitionsTopicCollection topics = new CreatePartitionsTopicCollection();
    topics.add(new CreatePartitionsTopic().setName(name).setCount(partitions).setAssignments(null));
    CreatePartitionsResponseData response =
        client.call(
            ApiKeys.CREATE_PARTITIONS,
            version,
            new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(topics),
            CreatePartitionsResponseData.class);
    return new Outcome(
        Errors.forCode(response.results().getFirst().errorCode()), response.throttleTimeMs());
  }

  @Test
  void newClientsAreRefusedUntilTheyHavePaid() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int node = cluster.other();
          try (TestClient client = cluster.client(node);
              TestClient another = cluster.client(node)) {
            limit(client);
            assertThat(create(client, 7, "large", 15)).isEqualTo(new Outcome(Errors.NONE, 0));
            Outcome refused = create(client, 6, "next", 1);
            assertThat(refused.error()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
            assertThat(refused.throttleMs()).isBetween(3000, 4000);
            assertThat(cluster.newest().topicIds()).doesNotContainKey("next");
            long begin = cluster.world().clock().nanoTime();
            assertThat(grow(another, 3, "large", 16).error())
                .isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
            assertThat(cluster.world().clock().nanoTime() - begin)
                .isLessThan(TimeUnit.SECONDS.toNanos(1));
            // The connection was held for as long as the client had to wait.
            assertThat(create(client, 7, "next", 1).error()).isEqualTo(Errors.NONE);
            assertThat(cluster.world().clock().nanoTime() - begin)
                .isGreaterThan(TimeUnit.SECONDS.toNanos(2));
          }
        });
  }

  @Test
  void oldClientsAreOnlySlowedDown() {
    SimulatedCluster.run(
        2,
        1,
        cluster -> {
          try (TestClient client = cluster.client(1)) {
            limit(client);
            assertThat(create(client, 5, "a", 10)).isEqualTo(new Outcome(Errors.NONE, 0));
            Outcome grown = grow(client, 2, "a", 14);
            assertThat(grown.error()).isEqualTo(Errors.NONE);
            assertThat(grown.throttleMs()).isBetween(2000, 3000);
            long begin = cluster.world().clock().nanoTime();
            Outcome deleted = delete(client, 4, "a");
            assertThat(deleted.error()).isEqualTo(Errors.NONE);
            assertThat(deleted.throttleMs()).isBetween(13_000, 14_000);
            assertThat(cluster.world().clock().nanoTime() - begin)
                .isGreaterThan(TimeUnit.SECONDS.toNanos(2));
            assertThat(delete(client, 5, "b").error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(create(client, 4, "b", 20).error()).isEqualTo(Errors.NONE);
            assertThat(delete(client, 5, "b").error()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
          }
        });
  }
}
