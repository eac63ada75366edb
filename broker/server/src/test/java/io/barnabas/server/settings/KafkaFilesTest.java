package io.barnabas.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files with which Apache Kafka starts. */
class KafkaFilesTest {
  private static final String TLS = "listeners=SSL://h:1 ssl.keystore.location=k ";
  private static final String SASL_FIRST =
      "listeners=SASL_PLAINTEXT://h:1,PLAINTEXT://h:2,CONTROLLER://h:3"
          + " controller.quorum.voters=1@h:3 sasl.enabled.mechanisms=SCRAM-SHA-256";

  private static Map<String, String> file(String lines) {
    Map<String, String> given = new TreeMap<>();
    for (String line : lines.split(" ", -1)) {
      String[] parts = line.split("=", 2);
      given.put(parts[0], parts[1]);
    }
    return given;
  }

  private static NodeSettings parse(String lines) throws SettingsException {
    return NodeCatalog.SETTINGS.parse(file(lines));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kraft.mode=true",
        "security.protocol=PLAINTEXT",
        "sasl.mechanism=PLAIN",
        "example.policy.limit=7",
        "quota.producer.default=1000",
        "delegation.token.master.key=old",
        "sasl.login.refresh.window.factor=0.7",
        "sasl.oauthbearer.token.endpoint.url=https://issuer.example.org",
        "listener.name.plaintext.oauthbearer.sasl.login.refresh.window.factor=0.7",
        "listener.name.plaintext.node.id=7",
        "listener.name.other.ssl.client.auth=none",
        "listener.name.ssl.ssl.keystore.type=none",
        "ssl.keystore.type=none",
      })
  void aLineThatChangesNothingIsNamedAndDoesNotPreventTheStart(String line)
      throws SettingsException {
    assertThat(parse(line).given())
        .singleElement()
        .satisfies(one -> {
          assertThat(one.use()).isNotEqualTo(GivenSetting.Use.IN_USE);
          assertThat(one.sentence()).isNotEmpty();
        });
  }

  @Test
  void namesOfListenersAndProtocolsCountInAnyCase() throws SettingsException {
    NodeSettings settings =
        parse(
            "listeners=inside://h:1,PLAINTEXT://h:2,quorum://h:3 controller.listener.names=quorum"
                + " listener.security.protocol.map=inside:ssl,PLAINTEXT:plaintext,quorum:Plaintext,"
                + " inter.broker.listener.name=inside controller.quorum.voters=1@h:3"
                + " ssl.keystore.location=k");
    assertThat(settings.cluster().interBrokerListener()).isEqualTo("INSIDE");
    assertThat(SecuritySettings.of(settings).tls("INSIDE")).isPresent();
    assertThat(settings.securityProtocol("PLAINTEXT")).isEqualTo("PLAINTEXT");
  }

  @Test
  void aListenersOwnSettingInCapitalsProtectsIt() throws SettingsException {
    NodeSettings settings =
        parse(TLS + "ssl.truststore.location=t listener.name.SSL.ssl.client.auth=required");
    assertThat(SecuritySettings.of(settings).tls("SSL").orElseThrow().configs())
        .containsEntry("ssl.client.auth", "required");
  }

  @Test
  void aListenerNeedNotBeAdvertised() throws SettingsException {
    assertThat(
            parse(TLS + "listeners=SSL://h:1,PLAINTEXT://h:2 advertised.listeners=SSL://out:3,")
                .advertisedListeners())
        .extracting(ListenerAddress::toString)
        .containsExactly("SSL://out:3", "PLAINTEXT://h:2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listeners=PLAINTEXT://:1",
        "listeners=PLAINTEXT://0.0.0.0:2 advertised.listeners=PLAINTEXT://:1",
        TLS + "listeners=PLAINTEXT://0.0.0.0:1,SSL://:2 advertised.listeners=SSL://h:2",
      })
  void anAddressWithoutAHostIsAdvertisedWithTheMachinesName(String lines) throws Exception {
    assertThat(parse(lines).advertisedListeners())
        .contains(
            new ListenerAddress("PLAINTEXT", InetAddress.getLocalHost().getCanonicalHostName(), 1));
  }

  @Test
  void aSecondControllerListenerIsNotOpenedForClients() throws SettingsException {
    NodeSettings settings =
        parse(
            "listeners=PLAINTEXT://h:1,CONTROLLER://h:2,OLD://h:3"
                + " controller.listener.names=CONTROLLER,OLD");
    assertThat(settings.listeners()).extracting(ListenerAddress::name).containsExactly("PLAINTEXT");
  }

  @Test
  void nodesUseThePlaintextListenerOnlyIfTheFileAsksForNoOther() throws SettingsException {
    assertThat(parse(SASL_FIRST).cluster().interBrokerListener()).isEqualTo("PLAINTEXT");
    assertThatThrownBy(() -> parse(SASL_FIRST + " security.inter.broker.protocol=SASL_PLAINTEXT"))
        .hasMessageContaining("sasl.mechanism.inter.broker.protocol");
    Map<String, String> given =
        file(SASL_FIRST + " sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256");
    given.put(
        "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;");
    assertThat(NodeCatalog.SETTINGS.parse(given).cluster().interBrokerListener())
        .isEqualTo("SASL_PLAINTEXT");
  }

  @Test
  void oldVersionsOfTlsAreIgnoredAndStoreTypesCountInAnyCase() throws SettingsException {
    NodeSettings settings =
        parse(
            TLS
                + "ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1 ssl.keystore.type=pkcs12"
                + " ssl.endpoint.identification.algorithm=HTTPS");
    assertThat(SecuritySettings.of(settings).tls("SSL").orElseThrow().configs())
        .containsEntry("ssl.enabled.protocols", List.of("TLSv1.2"))
        .containsEntry("ssl.keystore.type", "PKCS12");
    assertThatThrownBy(() -> parse(TLS + "ssl.enabled.protocols=TLSv1"))
        .hasMessageContaining("must name TLSv1.2 or TLSv1.3");
  }

  @ParameterizedTest
  @CsvSource({
    "connections.max.idle.ms, -1, 9223372036854775807",
    "socket.request.max.bytes, 2147483647, 2147482623",
    "replica.fetch.response.max.bytes, 104857600, 67108864",
    "replica.fetch.wait.max.ms, 20000, 10000",
    "log.cleaner.backoff.ms, 0, 1",
    "log.cleaner.dedupe.buffer.size, 65536, 1048576",
    "log.flush.offset.checkpoint.interval.ms, 0, 1",
    "log.retention.bytes, -2, -1",
    "queued.max.request.bytes, 0, -1",
    "connections.max.reauth.ms, -1, 0",
    "controller.quorum.election.timeout.ms, 20, 50",
    "group.initial.rebalance.delay.ms, -1, 0",
    "group.min.session.timeout.ms, 0, 1",
    "group.consumer.assignment.interval.ms, 30000, 15000",
    "replica.fetch.min.bytes, -1, 0",
    "replica.fetch.wait.max.ms, -1, 0",
    "replication.quota.window.num, 2000, 1000",
    "replication.quota.window.size.seconds, 7200, 3600",
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms, 0, 1",
    "offsets.topic.segment.bytes, 1000, 1048576",
    "transaction.state.log.segment.bytes, 1000, 1048576",
  })
  void aTuningValueBeyondTheBoundsCountsAsTheNearest(String name, String given, String used)
      throws SettingsException {
    NodeSettings settings = parse(name + "=" + given);
    assertThat(settings.descriptions().find(name).orElseThrow().value()).contains(used);
    assertThat(settings.given().getFirst().sentence()).contains(used);
  }

  @Test
  void aHeartbeatIntervalAloneComesWithKafkasTimeout() throws SettingsException {
    assertThat(parse("broker.heartbeat.interval.ms=2000").cluster().sessionTimeoutMs())
        .isEqualTo(9_000);
  }

  @Test
  void aListenersOwnSettingsAreDescribedWithoutPasswords() throws SettingsException {
    NodeSettings settings =
        parse(TLS + "listener.name.ssl.ssl.keystore.type=PEM listener.name.ssl.ssl.key.password=p");
    assertThat(settings.descriptions().all())
        .filteredOn(one -> one.name().startsWith("listener.name."))
        .map(one -> one.name() + "=" + one.value().orElse("hidden"))
        .containsExactly(
            "listener.name.ssl.ssl.key.password=hidden", "listener.name.ssl.ssl.keystore.type=PEM");
  }

  /** Tools write back what they have read. */
  @Test
  void aTuningValueOfAFeatureThatIsOffCanBeChanged() {
    var changeable = NodeCatalog.SETTINGS.ofBrokers().changeable();
    assertThat(changeable.parse(Map.of("sasl.kerberos.min.time.before.relogin", "58000")))
        .containsEntry("sasl.kerberos.min.time.before.relogin", 58_000L);
    assertThatThrownBy(() -> changeable.parse(Map.of("principal.builder.class", "a.B")))
        .hasMessageContaining("Only a node's own settings file");
  }
}
