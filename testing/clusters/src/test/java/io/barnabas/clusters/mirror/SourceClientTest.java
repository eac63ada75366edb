package io.barnabas.clusters.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.mirror.source.SourceClient;
import io.barnabas.mirror.source.SourceConnector;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror's client of its source, against a simulated node. */
class SourceClientTest {
  private static final String SECRET = "hunter2";

  @Test
  void itAuthenticatesWithAKeyAndAPassword(@TempDir Path directory) throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> node = certificates.inPemFiles("both", "both");
    node.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093,SASL_SSL://:9095");
    node.put("advertised.listeners", "PLAINTEXT://n1:9092,SASL_SSL://n1:9095");
    node.put("listener.name.sasl_ssl.ssl.client.auth", "required");
    node.put("sasl.enabled.mechanisms", "PLAIN");
    node.put(
        "listener.name.sasl_ssl.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_m=" + SECRET + ";");
    String certificate = Files.readString(certificates.certificateFile("both"));
    Map<String, String> client =
        Map.of(
            "security.protocol",
            "SASL_SSL",
            "sasl.mechanism",
            "PLAIN",
            "sasl.username",
            "m",
            "sasl.password",
            SECRET,
            "ssl.truststore.certificates",
            certificate,
            "ssl.keystore.certificate.chain",
            certificate,
            "ssl.keystore.key",
            Files.readString(certificates.keyFile("both")));
    SimulatedCluster.run(
        1,
        1,
        node,
        cluster -> {
          assertThat(clusterId(cluster, client)).isEqualTo(SimulatedCluster.ID);
          Map<String, String> wrong = new HashMap<>(client);
          wrong.put("sasl.password", SECRET + "x");
          assertThatThrownBy(() -> clusterId(cluster, wrong))
              .hasMessageContaining("Authentication failed")
              .hasMessageNotContaining(SECRET);
          wrong.remove("ssl.truststore.certificates");
          assertThatThrownBy(() -> clusterId(cluster, wrong)).hasMessageContaining("certificate");
        });
  }

  private static SourceConnector open(World world, String servers, Map<String, String> settings)
      throws SettingsException {
    return new SourceResources(world, NodeCatalog.SETTINGS.parse(Map.of()), Optional.empty())
        .open(new MirrorSource(servers, settings));
  }

  private static String clusterId(SimulatedCluster cluster, Map<String, String> settings)
      throws IOException, SettingsException {
    try (SourceClient client = open(cluster.world(), "n1:9095", settings).client()) {
      return client.metadata().clusterId();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ssl.truststore.location",
        "sasl.jaas.config",
        "ssl.engine.factory.class",
        "ssl.keystore.key",
        "ssl.truststore.certificates",
        "request.timeout.ms"
      })
  void itRefusesPathsClassesAndInvalidValuesWithoutRepeatingThem(String name) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThatThrownBy(
            () -> open(world, "n1:9092", Map.of("security.protocol", "SSL", name, SECRET)))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageNotContaining(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "n1", ":9092", "n1:0", "n1:99999999999", "n1:9092,", "a b:1"})
  void itRefusesInvalidAddresses(String servers) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThatThrownBy(() -> open(world, servers, Map.of())).hasMessageContaining("HOST:PORT");
  }
}
