package io.barnabas.clusters.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's operators do with settings, at a node that is not the active controller. */
@ExtendWith(NodeLanguage.class)
class KafkaHabitsTest {
  private static final String KEY_STORE = "listener.name.nodes.ssl.keystore.location";

  @Test
  @Tag("slow")
  void theKeyStoreOfAListenerCanBeSetAgainButNotMoved(@TempDir Path directory) throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = certificates.showing("node");
    settings.putAll(certificates.trustingIn("node"));
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:SSL");
    String path = settings.getOrDefault("ssl.keystore.location", "");
    SimulatedCluster.run(
        1,
        2,
        true,
        settings,
        cluster -> {
          String id = Integer.toString(cluster.other());
          try (TestClient client = cluster.client(cluster.other())) {
            assertThat(Requests.alterBroker(client, id, KEY_STORE, path)).isEqualTo(Errors.NONE);
            assertThat(Requests.alterBroker(client, id, KEY_STORE, path + ".new"))
                .isNotEqualTo(Errors.NONE);
          }
        });
  }

  @Test
  void aTuningValueBeyondTheBoundsIsStoredAsTheNearest() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          try (TestClient client = cluster.client(1)) {
            assertThat(Requests.alterBroker(client, "", "log.cleaner.backoff.ms", "0"))
                .isEqualTo(Errors.NONE);
          }
          assertThat(cluster.image(1).configsOf(new ConfigResource(ConfigResource.Type.BROKER, "")))
              .containsEntry("log.cleaner.backoff.ms", "1");
        });
  }

  @Test
  void aTuningValueOfAFeatureThatIsOffCanBeWrittenBack() {
    SimulatedCluster.run(
        1,
        2,
        cluster -> {
          try (TestClient client = cluster.client(cluster.other())) {
            assertThat(
                    Requests.alterBroker(
                        client, "", "sasl.kerberos.min.time.before.relogin", "58000"))
                .isEqualTo(Errors.NONE);
          }
        });
  }

  @Test
  void theDeletionOfTopicsCanBeSwitchedOff() {
    SimulatedCluster.run(
        1,
        2,
        Map.of("delete.topic.enable", "false"),
        cluster -> {
          var _ = cluster.createTopic("kept", 1, 2);
          DeleteTopicsRequestData request =
              new DeleteTopicsRequestData().setTopicNames(List.of("kept")).setTimeoutMs(10_000);
          try (TestClient client = cluster.client(cluster.other())) {
            for (var expected :
                Map.of(2, Errors.INVALID_REQUEST, 5, Errors.TOPIC_DELETION_DISABLED).entrySet()) {
              DeleteTopicsResponseData response =
                  client.call(
                      ApiKeys.DELETE_TOPICS,
                      expected.getKey(),
                      request,
                      DeleteTopicsResponseData.class);
              assertThat(response.responses())
                  .extracting(result -> Errors.forCode(result.errorCode()))
                  .containsExactly(expected.getValue());
            }
          }
          assertThat(cluster.newest().topicByName("kept")).isPresent();
        });
  }
}
