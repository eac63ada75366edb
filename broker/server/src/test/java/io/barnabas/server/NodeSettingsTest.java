package io.barnabas.server;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.settings.LogConfig;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.GivenSetting.Use;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingDescriptions.Description;
import io.barnabas.settings.SettingsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSettingsTest {
  @Test
  void defaultsAndGivenValues() throws SettingsException {
    NodeSettings settings = NodeCatalog.SETTINGS.parse(Map.of("node.id", "7"));
    assertThat(settings.nodeId()).isEqualTo(7);
    assertThat(settings.get(NewTopicSettings.PARTITIONS)).isEqualTo(1);
    assertThat(ConnectionSettings.limits(settings).maxRequestBytes()).isEqualTo(104_857_600);
    assertThat(settings.listeners())
        .containsExactly(new ListenerAddress("PLAINTEXT", "127.0.0.1", 9092));
    assertThat(settings.advertisedListeners()).isEqualTo(settings.listeners());
    assertThat(settings.logDirs()).containsExactly(Path.of("./data"));
    assertThat(settings.metadataLogDir()).isEqualTo(Path.of("./data"));
    assertThat(settings.clusterId()).isEmpty();
    assertThat(settings.descriptions().find("auto.create.topics.enable").orElseThrow().value())
        .contains("true");
    assertThat(settings.descriptions().all())
        .filteredOn(Description::isGiven)
        .extracting(Description::name)
        .as("and its other name")
        .containsExactly("broker.id", "node.id");
  }

  @Test
  void severalListenersWithOtherNames() throws SettingsException {
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of(
                "listeners", "INSIDE://:9092, outside://[::1]:0",
                "advertised.listeners", "OUTSIDE://example.org:19092,INSIDE://broker-1:9092",
                "listener.security.protocol.map", "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT"));
    assertThat(settings.listeners())
        .containsExactly(
            new ListenerAddress("INSIDE", "", 9092), new ListenerAddress("OUTSIDE", "::1", 0))
        .extracting(ListenerAddress::toString)
        .containsExactly("INSIDE://:9092", "OUTSIDE://[::1]:0");
    assertThat(settings.advertisedListeners())
        .contains(new ListenerAddress("OUTSIDE", "example.org", 19092));
  }

  @Test
  void topicsGetTheNodesDefaults() throws SettingsException {
    LogConfig defaults = LogConfig.of(NodeCatalog.SETTINGS.parse(Map.of()).topicDefaults());
    assertThat(defaults).isEqualTo(LogConfig.of(Map.of()));
    LogConfig changed =
        LogConfig.of(
            NodeCatalog.SETTINGS
                .parse(
                    Map.of(
                        "log.retention.minutes", "5",
                        "log.retention.hours", "3",
                        "log.roll.ms", "77",
                        "log.cleanup.policy", "compact,delete",
                        "log.flush.interval.messages", "9223372036854775807"))
                .topicDefaults());
    assertThat(changed.retentionMs()).isEqualTo(300_000);
    assertThat(changed.segmentMs()).isEqualTo(77);
    assertThat(changed.cleanupPolicy()).containsExactlyInAnyOrder("compact", "delete");
    assertThat(changed.hasFlushLimit()).isFalse();
    LogConfig kept =
        LogConfig.of(NodeCatalog.SETTINGS.parse(Map.of("log.retention.ms", "-2")).topicDefaults());
    assertThat(kept.retentionMs()).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "num.io.threads                 | many                    | the setting num.io.threads",
        "num.io.threads                 | 0                       | must be in 1..",
        "authorizer.class.name          | Own                     | none of the",
        "listeners                      | SASL_PLAINTEXT://h:9092 | in sasl.enabled.mechanisms",
        "authorizer.class               | Standard                | Only an author",
        "controller.quorum.bootstrap.servers | 1@one:9093 | must be like host:port",
        "node.id                        | '7\u00A0'              | an invisible character",
        "node.id                        | '\"7\"'                 | quotation marks",
        "node.id                        | 7 # the large one       | a comment",
        "node.id                        | ${ID}                   | a placeholder",
        "node.id                        | -3                      | node.id",
        "log.cleaner.io.buffer.load.factor   | NaN                | must be a number",
        "log.cleaner.io.max.bytes.per.second | NaN                | must be a number",
        "log.cleaner.min.cleanable.ratio     | NaN                | must be a number",
        "node.id                        | x                       | for the setting node.id",
        "listeners                      | ''                      | listeners",
        "listeners                      | 127.0.0.1:9092          | NAME://host:port",
        "listeners                      | PLAINTEXT://h:65536     | NAME://host:port",
        "listeners                      | PLAINTEXT://0.0.0.0:1   | advertised.listeners",
        "listeners                      | INSIDE://h:1            | as INSIDE:PLAINTEXT",
        "listeners                      | SSL://h:9092            | set ssl.keystore",
        "listeners                      | PLAINTEXT://h:1,PLAINTEXT://h:2 | twice",
        "advertised.listeners           | OTHER://h:9092          | listeners does not name",
        "advertised.listeners           | PLAINTEXT://0.0.0.0:1   | cannot connect",
        "listener.security.protocol.map | PLAINTEXT               | NAME:PROTOCOL",
        "log.dirs                       | /a,/b/../a              | /b/../a twice",
        "log.dirs                       | /a,                     | a comma without",
        "cordoned.log.dirs              | /nowhere                | /nowhere, which is not in",
        "queued.max.request.bytes       | 2048                    | socket.request.max.bytes",
        "queued.max.request.bytes       | 5                       | -1 or at least 1024",
        "log.retention.hours            | 0                       | -1 or at least 1",
        "log.retention.minutes          | 0                       | -1 or at least 1",
        "log.retention.ms               | 0                       | -1 or at least 1",
        "log.roll.ms                    | 0                       | at least 1",
        "log.cleanup.policy             | burn                    | log.cleanup.policy",
      })
  void refusesImpossibleValues(String name, String value, String says) {
    assertThatThrownBy(() -> NodeCatalog.SETTINGS.parse(Map.of(name, value)))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(says);
  }

  /** A node that has always started with it would not any more, or would look elsewhere. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "log.dirs           | '\"/data\"'      | quotation marks",
        "log.dirs           | /data #1        | a comment",
        "log.dirs           | /a,~/data       | not the home directory",
        "broker.rack        | ${RACK}         | a placeholder",
        "log.cleanup.policy | compact,compact | ''",
        "log.flush.offset.checkpoint.interval.ms | 2147483648 | ''",
      })
  void startsWithWhatIsOddAndCanBe(String name, String value, String says)
      throws SettingsException {
    assertThat(NodeCatalog.SETTINGS.parse(Map.of(name, value)).given())
        .singleElement()
        .satisfies(one -> {
          assertThat(one.use()).isEqualTo(Use.IN_USE);
          assertThat(one.sentence()).contains(says);
        });
  }

  @Test
  void whatIsSetForTheTlsOfAListenerWithoutItIsNotRead() throws SettingsException {
    Map<String, String> given = Map.of("listener.name.plaintext.ssl.client.auth", "perhaps");
    assertThat(NodeCatalog.SETTINGS.parse(given).given())
        .singleElement()
        .satisfies(one -> assertThat(one.use()).isEqualTo(Use.WITHOUT_EFFECT));
  }

  @Test
  void tellsOfEverythingAtOnce() {
    Map<String, String> given =
        Map.of(
            "node.id", "x",
            "listeners", "SASL_SSL://h:1",
            "log.dirs", "/a,/a",
            "log.retention.ms", "0",
            "super.users", "a");
    assertThatThrownBy(() -> NodeCatalog.SETTINGS.parse(given))
        .isInstanceOfSatisfying(
            SettingsException.class,
            e ->
                assertThat(e.refused())
                    .extracting(GivenSetting::name)
                    .containsExactlyInAnyOrderElementsOf(given.keySet()));
  }

  @Test
  void settingsHaveKafkasOtherNames() throws SettingsException {
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of(
                "broker.id", "7",
                "log.dir", "/a",
                "listeners", "PLAINTEXT://h:1,SSL://h:2",
                "ssl.keystore.location", "k",
                "security.inter.broker.protocol", "SSL"));
    assertThat(settings.nodeId()).isEqualTo(7);
    assertThat(settings.logDirs()).containsExactly(Path.of("/a"));
    assertThat(settings.cluster().interBrokerListener()).isEqualTo("SSL");
    assertThat(NodeCatalog.SETTINGS.parse(Map.of("log.dir", "/a", "log.dirs", "/b")).logDirs())
        .containsExactly(Path.of("/b"));
    assertThatThrownBy(() -> NodeCatalog.SETTINGS.parse(Map.of("broker.id", "7", "node.id", "8")))
        .hasMessageContaining("the same number");
  }

  private static Map<Use, List<String>> sorted(String file) throws IOException {
    Properties properties = new Properties();
    try (InputStream in = NodeSettingsTest.class.getResourceAsStream("settings/" + file)) {
      properties.load(Objects.requireNonNull(in));
    }
    Map<String, String> given = new HashMap<>();
    properties.forEach((name, value) -> given.put((String) name, (String) value));
    return NodeCatalog.SETTINGS.verdicts(given).stream()
        .collect(groupingBy(GivenSetting::use, mapping(GivenSetting::name, toList())));
  }

  @Test
  void kafkasOwnFileStarts() throws IOException {
    Map<Use, List<String>> sorted = sorted("shipped.properties");
    assertThat(sorted).containsOnlyKeys(Use.IN_USE, Use.WITHOUT_EFFECT);
    assertThat(sorted.get(Use.WITHOUT_EFFECT)).hasSize(5).contains("num.io.threads");
  }

  @Test
  void aFileThatGrewIsRefusedForSafetyAlone() throws IOException {
    Map<Use, List<String>> sorted = sorted("grown.properties");
    assertThat(sorted)
        .doesNotContainKeys(Use.WRONG, Use.UNKNOWN)
        .containsEntry(Use.OTHER_NAME, List.of("broker.id"))
        .containsEntry(Use.NOT_HERE, List.of("metric.reporters"));
    assertThat(sorted.get(Use.LEFT_OVER)).contains("zookeeper.connect", "quota.producer.default");
    assertThat(sorted.get(Use.WITHOUT_EFFECT)).contains("num.io.threads", "queued.max.requests");
  }

  @Test
  void kafkasWayToSetNoLimitOfRequestsMeansTheDefault() throws SettingsException {
    long usual =
        ConnectionSettings.limits(NodeCatalog.SETTINGS.parse(Map.of())).maxQueuedRequestBytes();
    assertThat(queuedBytes("-1", "104857600")).isEqualTo(usual);
    assertThat(queuedBytes("-1", "999999999")).isEqualTo(999_999_999);
    assertThat(queuedBytes("2048", "1024")).isEqualTo(2048);
  }

  private static long queuedBytes(String value, String largestRequest) throws SettingsException {
    return ConnectionSettings.limits(
            NodeCatalog.SETTINGS.parse(
                Map.of(
                    "queued.max.request.bytes", value, "socket.request.max.bytes", largestRequest)))
        .maxQueuedRequestBytes();
  }

  @Test
  void aConnectionLimitAppliesToEverySpellingOfItsAddress() throws SettingsException {
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of("max.connections.per.ip.overrides", "[2001:db8::1]:5, ::1:7"));
    var hosts = ConnectionSettings.newConnectionLimits(settings).ofHosts();
    assertThat(hosts.maxConnections("2001:db8:0:0:0:0:0:1")).isEqualTo(5);
    assertThat(hosts.maxConnections("0:0:0:0:0:0:0:1")).isEqualTo(7);
  }
}
