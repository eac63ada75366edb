package io.barnabas.clusters.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The defaults of a cluster of three whole nodes, and the values from their files. */
class ClusterDefaultsTest {
  private static final int NODES = 3;

  private static void run(Map<String, String> settings, SimulatedCluster.Body body) {
    SimulatedCluster.run(1, NODES, settings, body);
  }

  @Test
  void recordsAreOnTwoOfThreeBeforeTheyAreAcknowledged() {
    run(
        Map.of(),
        cluster -> {
          int node = cluster.other();
          try (TestClient client = cluster.client(node)) {
            assertThat(
                    replicas(
                        cluster,
                        Requests.createTopic(client, Requests.topic("t", -1, -1, Map.of()))))
                .hasSize(3);
            assertThat(described(client, node, "min.insync.replicas"))
                .isEqualTo("2 " + ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
            assertThat(described(client, node, "default.replication.factor"))
                .isEqualTo("3 " + ConfigSource.DEFAULT_CONFIG);
          }
        });
  }

  @Test
  void theControllersFileIsWhatTheWholeClusterGoesBy() {
    run(
        Map.of("min.insync.replicas", "3", "default.replication.factor", "2"),
        cluster -> {
          int node = cluster.other();
          try (TestClient client = cluster.client(node)) {
            Uuid topic = Requests.createTopic(client, Requests.topic("t", -1, -1, Map.of()));
            assertThat(replicas(cluster, topic)).hasSize(2);
            assertThat(described(client, node, "min.insync.replicas"))
                .isEqualTo("3 " + ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
            assertThat(described(client, node, "default.replication.factor"))
                .isEqualTo("2 " + ConfigSource.STATIC_BROKER_CONFIG);
            // Fewer replicas than the file requires are in the ISR, so one that has left may still
            // lead.
            int gone = replicas(cluster, topic).getFirst();
            int left = replicas(cluster, topic).getLast();
            cluster.crash(gone);
            cluster.await("it is fenced", 4_000, () -> cluster.isFenced(gone));
            PartitionImage partition = cluster.image(left).partition(topic, 0).orElseThrow();
            assertThat(partition.isr()).containsExactly(left);
            assertThat(partition.elr()).containsExactly(gone);
            assertThat(eligible(cluster, left, "t")).containsExactly(gone);
          }
        });
  }

  private static List<Integer> replicas(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow().replicas();
  }

  /** The eligible leader replicas of the topic's one partition, as a node tells clients. */
  private static List<Integer> eligible(SimulatedCluster cluster, int node, String topic)
      throws Exception {
    try (TestClient client = cluster.client(node)) {
      return client
          .call(
              ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
              0,
              new DescribeTopicPartitionsRequestData()
                  .setTopics(List.of(new TopicRequest().setName(topic))),
              DescribeTopicPartitionsResponseData.class)
          .topics()
          .find(topic)
          .partitions()
          .getFirst()
          .eligibleLeaderReplicas();
    }
  }

  /** The value of a setting at a node, with its source. */
  private static String described(TestClient client, int node, String name) throws IOException {
    DescribeConfigsRequestData request =
        new DescribeConfigsRequestData()
            .setResources(
                List.of(
                    new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(Integer.toString(node))
                        .setConfigurationKeys(List.of(name))));
    var config =
        client
            .call(ApiKeys.DESCRIBE_CONFIGS, 4, request, DescribeConfigsResponseData.class)
            .results()
            .getFirst()
            .configs()
            .getFirst();
    return config.value()
        + " "
        + List.of(
                ConfigSource.UNKNOWN,
                ConfigSource.DYNAMIC_TOPIC_CONFIG,
                ConfigSource.DYNAMIC_BROKER_CONFIG,
                ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
                ConfigSource.STATIC_BROKER_CONFIG,
                ConfigSource.DEFAULT_CONFIG)
            .get(config.configSource());
  }
}
