package io.barnabas.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.SettingsException;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BootstrapServersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "broker,controller | one:9093, two:9093,one:9093 | false | one:9093,two:9093",
        "broker            | one:9093                    | false | one:9093",
        "broker,controller | two:9093                    | false | ''",
        "broker,controller | two:9093                    | true  | two:9093",
        "broker,controller | 0.0.0.0:9093                | false | ''",
        "broker,controller | localhost:9093              | false | ''",
        "broker,controller | localhost:9094              | false | localhost:9094",
        "broker,controller | localhost:9093              | true  | localhost:9093",
        "controller        | localhost:9093              | false | localhost:9093"
      })
  void aNodeWithBothRolesThatNamesOnlyItselfIsStandalone(
      String roles, String servers, String autoJoin, String expected) throws SettingsException {
    ClusterSettings cluster =
        NodeCatalog.SETTINGS
            .parse(
                Map.of(
                    "process.roles", roles,
                    "listeners", "PLAINTEXT://two:9092,CONTROLLER://0.0.0.0:9093",
                    "advertised.listeners", "PLAINTEXT://two:9092,CONTROLLER://two:9093",
                    "controller.quorum.bootstrap.servers", servers,
                    "controller.quorum.auto.join.enable", autoJoin))
            .cluster();
    assertThat(
            cluster.bootstrapServers().stream()
                .map(server -> server.host() + ":" + server.port())
                .collect(Collectors.joining(",")))
        .isEqualTo(expected);
    assertThat(cluster.hasQuorum()).isEqualTo(!expected.isEmpty());
  }
}
