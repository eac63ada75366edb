package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.SettingsException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class OverriddenSettingsTest {
  private static MetadataRecord set(String broker, String name, String value) {
    return new MetadataRecord.ConfigChanged(
        new ConfigResource(ConfigResource.Type.BROKER, broker), name, Optional.of(value));
  }

  @Test
  void whatTheFileSaysAndTheClusterDoesNotIsToldWithTheCommandThatChangesIt()
      throws SettingsException {
    ClusterImage image =
        ClusterImage.empty("c")
            .apply(
                List.of(
                    set("", "min.insync.replicas", "2"),
                    set("", "log.retention.ms", "1000"),
                    set("", "message.max.bytes", "5000"),
                    set("7", "max.connections", "9"),
                    set("8", "log.roll.ms", "5")));
    Map<String, String> file =
        Map.of(
            "node.id", "7",
            "min.insync.replicas", "3",
            "log.retention.ms", " 1000 ",
            "log.roll.ms", "1000",
            "max.connections", "100");
    assertThat(
            OverriddenSettings.warnings(new LiveSettings(NodeCatalog.SETTINGS.parse(file)), image))
        .satisfiesExactly(
            one -> assertThat(one).startsWith("max.connections is 9, as").contains(" --node 7 "),
            one ->
                assertThat(one)
                    .isEqualTo(
                        "min.insync.replicas is 2, as the cluster says, although this node was"
                            + " started with 3. To change it: barnabas cluster config set"
                            + " --bootstrap 127.0.0.1:9092 min.insync.replicas=3"));
  }

  @Test
  void theCommandNamesNoAddressIfTheNodeHasSeveralListeners() throws SettingsException {
    ClusterImage image =
        ClusterImage.empty("c").apply(List.of(set("", "min.insync.replicas", "2")));
    Map<String, String> file =
        Map.of(
            "listeners", "CLIENT://127.0.0.1:9092,INTERNAL://127.0.0.1:9094",
            "listener.security.protocol.map", "CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT",
            "inter.broker.listener.name", "INTERNAL",
            "min.insync.replicas", "3");
    assertThat(
            OverriddenSettings.warnings(new LiveSettings(NodeCatalog.SETTINGS.parse(file)), image))
        .singleElement()
        .asString()
        .endsWith("To change it: barnabas cluster config set min.insync.replicas=3");
  }
}
