package io.barnabas.security.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings of listeners with SASL, as people have them in Kafka's files. */
class SaslSettingsTest {
  private static String plain(String options) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required %s;"
        .formatted(options);
  }

  private static String scram(String options) {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required %s;"
        .formatted(options);
  }

  private static Map<String, String> given(String... more) {
    Map<String, String> given = new HashMap<>();
    given.put("listeners", "CLIENTS://h:9092,CONTROLLER://h:9093");
    given.put("listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    for (int i = 0; i < more.length; i += 2) {
      given.put(more[i], more[i + 1]);
    }
    return given;
  }

  @Test
  void eachListenerAndMechanismMayHaveItsOwn() throws SettingsException {
    NodeSettings settings =
        SettingCatalog.of(SecuritySettings.ALL)
            .parse(
                given(
                    "sasl.enabled.mechanisms",
                    "SCRAM-SHA-256",
                    "listener.name.clients.sasl.enabled.mechanisms",
                    "PLAIN,SCRAM-SHA-512",
                    "listener.name.clients.plain.sasl.jaas.config",
                    plain("username=\"admin\" password=\"x\" user_alice=\"a b\""),
                    "connections.max.reauth.ms",
                    "60000",
                    "listener.name.clients.scram-sha-512.connections.max.reauth.ms",
                    "5000"));
    assertThat(SecuritySettings.of(settings).sasl("CLIENTS"))
        .contains(
            new SaslSettings(
                List.of(
                    new Mechanism(
                        "PLAIN", Map.of("alice", new Password("a b")), Optional.empty(), 60_000),
                    new Mechanism("SCRAM-SHA-512", Map.of(), Optional.empty(), 5_000)),
                524_288));
    assertThat(SecuritySettings.of(settings).nodesUser()).isEmpty();
    assertThat(settings.securityProtocol("CLIENTS")).isEqualTo("SASL_PLAINTEXT");
    assertThat(SecuritySettings.of(settings).sasl("CLIENTS").toString()).doesNotContain("a b");
  }

  @Test
  void nodesAuthenticateWithTheUserOfTheirListener() throws SettingsException {
    String jaas = "listener.name.clients.scram-sha-512.sasl.jaas.config";
    Map<String, String> cluster =
        given(
            "controller.quorum.voters",
            "1@h:9093",
            "sasl.enabled.mechanisms",
            "SCRAM-SHA-512",
            jaas,
            scram("username=\"admin\" password=\"secret\""));
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(cluster))
        .hasMessageContaining("sasl.mechanism.inter.broker.protocol");
    cluster.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512");
    assertThat(
            SecuritySettings.of(SettingCatalog.of(SecuritySettings.ALL).parse(cluster)).nodesUser())
        .contains(new SaslUser("SCRAM-SHA-512", "admin", new Password("secret")));
    cluster.put(jaas, scram("username=\"admin\""));
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(cluster))
        .hasMessageContaining(jaas)
        .hasMessageContaining("ScramLoginModule required username=");
  }

  @Test
  void plainWithoutUsersIsLeftOutUnlessNodesNeedIt() throws SettingsException {
    Map<String, String> given =
        given(
            "sasl.enabled.mechanisms",
            "SCRAM-SHA-512,PLAIN",
            "sasl.mechanism.inter.broker.protocol",
            "PLAIN");
    assertThat(
            SecuritySettings.of(SettingCatalog.of(SecuritySettings.ALL).parse(given))
                .sasl("CLIENTS")
                .orElseThrow()
                .mechanisms())
        .extracting(Mechanism::name)
        .containsExactly("SCRAM-SHA-512");
    given.put("controller.quorum.voters", "1@h:9093");
    given.put(
        "listener.name.clients.plain.sasl.jaas.config",
        plain("username=\"admin\" password=\"secret\""));
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(given))
        .hasMessageContaining("user_alice=");
  }

  @Test
  void securityProtocolsInPlaceOfMechanismsEnableNothing() throws SettingsException {
    Map<String, String> given =
        given(
            "controller.quorum.voters", "1@h:9093",
            "sasl.enabled.mechanisms", "SASL_PLAINTEXT,SCRAM-SHA-256,SASL_SSL",
            "sasl.mechanism.inter.broker.protocol", "SASL_SSL",
            "listener.name.clients.scram-sha-256.sasl.jaas.config",
                scram("username=\"admin\" password=\"secret\""));
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(given))
        .hasMessageContaining("sasl.mechanism.inter.broker.protocol");
    given.put("sasl.mechanism.controller.protocol", "SCRAM-SHA-256");
    NodeSettings settings = SettingCatalog.of(SecuritySettings.ALL).parse(given);
    assertThat(SecuritySettings.of(settings).sasl("CLIENTS").orElseThrow().mechanisms())
        .extracting(Mechanism::name)
        .containsExactly("SCRAM-SHA-256");
    assertThat(SecuritySettings.of(settings).nodesUser())
        .contains(new SaslUser("SCRAM-SHA-256", "admin", new Password("secret")));
    given.put("sasl.enabled.mechanisms", "SASL_SSL");
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(given))
        .hasMessageContaining("not SASL_SSL");
  }

  @Test
  void passwordsComeFromFiles(@TempDir Path directory) throws Exception {
    Files.writeString(directory.resolve("admin"), "from a file");
    Map<String, String> given =
        new HashMap<>(
            Map.of(
                "config.providers",
                "dir",
                "config.providers.dir.class",
                "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
                "initial.scram.users",
                "admin=${dir:%s:admin};b=c=d".formatted(directory)));
    NodeSettings settings = SettingCatalog.of(SecuritySettings.ALL).parse(given);
    assertThat(SecuritySettings.of(settings).firstUsers())
        .containsOnly(
            Map.entry("admin", new Password("from a file")), Map.entry("b", new Password("c=d")));
    Files.delete(directory.resolve("admin"));
    assertThat(SecuritySettings.of(settings.with(Map.of("num.partitions", "2"))).firstUsers())
        .as("after a change while the node runs")
        .isEqualTo(SecuritySettings.of(settings).firstUsers());
    given.put("initial.scram.users", "admin=${dir:%s:nobody}".formatted(directory));
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(given))
        .hasMessageContaining("initial.scram.users: there is no value for ${dir:");
    given.put("config.providers.dir.class", "org.example.Vault");
    assertThatThrownBy(() -> SettingCatalog.of(SecuritySettings.ALL).parse(given))
        .hasMessageContaining("FileConfigProvider");
  }

  @Test
  void whatCannotBeReadIsExplainedWithoutItsPasswords() {
    assertThatThrownBy(() ->
            SettingCatalog.of(SecuritySettings.ALL)
                .parse(
                    given(
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.clients.plain.sasl.jaas.config",
                        "required user_alice=hush")))
        .hasMessageContaining("PlainLoginModule required")
        .hasMessageNotContaining("hush");
    assertThatThrownBy(() ->
            SettingCatalog.of(SecuritySettings.ALL)
                .parse(given("sasl.enabled.mechanisms", "PLAIN")))
        .hasMessageContaining("No client could authenticate")
        .hasMessageContaining("listener.name.clients.plain.sasl.jaas.config");
  }

  @Test
  void aUserWithoutListenerAndMechanismChangesNothingAsInKafka() throws SettingsException {
    assertThat(
            SettingCatalog.of(SecuritySettings.ALL).parse(Map.of("sasl.jaas.config", "x")).given())
        .singleElement()
        .satisfies(one -> assertThat(one.sentence()).contains("must name the listener"));
  }
}
