package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.conformance.Subject.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Brokers' settings, changed while they run, and what topics inherit of them. */
@OnEverySubject
class BrokerSettingsTest {
  private static final String NODE_ID = "1";
  private static final int MAX_WAIT_MS = 60_000;

  /** Barnabas has its own reasons for another default value, or for none. */
  private static final Set<String> OWN_DEFAULTS =
      Set.of(
          "broker.heartbeat.interval.ms",
          "broker.id",
          "broker.session.timeout.ms",
          "controller.listener.names",
          "controller.quorum.election.timeout.ms",
          "listener.security.protocol.map",
          "listeners",
          "log.flush.interval.messages",
          "max.decompressed.message.bytes",
          "node.id",
          "process.roles",
          "max.incremental.fetch.session.cache.slots",
          "queued.max.request.bytes",
          "remote.log.manager.task.interval.ms",
          "replica.selector.class");

  /** An int in Kafka and a long in Barnabas, which has always taken more. */
  private static final String LONGER_HERE = "log.flush.offset.checkpoint.interval.ms";

  private final Subject subject;
  private final Admin admin;
  private final ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, NODE_ID);
  private final ConfigResource allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");

  BrokerSettingsTest(Subject subject) {
    this.subject = subject;
    this.admin = subject.admin();
  }

  @AfterEach
  void close() {
    admin.close();
  }

  @Test
  void aTopicInheritsWhatIsChangedForAllBrokers() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    assertThat(entry(resource, "max.message.bytes").source())
        .isEqualTo(ConfigSource.DEFAULT_CONFIG);
    change(allBrokers, "message.max.bytes", "2000000", OpType.SET).get();
    try {
      await(resource, "max.message.bytes", "2000000");
      ConfigEntry changed = entry(resource, "max.message.bytes");
      assertThat(changed.source()).isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
      assertThat(changed.synonyms())
          .extracting(ConfigEntry.ConfigSynonym::name, ConfigEntry.ConfigSynonym::source)
          .first()
          .isEqualTo(tuple("message.max.bytes", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
      assertThat(entry(broker, "message.max.bytes").value()).isEqualTo("2000000");
      assertThat(entry(broker, "message.max.bytes").isReadOnly()).isFalse();
      assertThat(entry(allBrokers, "message.max.bytes").source())
          .isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
    } finally {
      change(allBrokers, "message.max.bytes", "", OpType.DELETE).get();
    }
    await(resource, "max.message.bytes", "1048588");
  }

  @Test
  void whatWasGivenAtStartIsShownAsThat() throws Exception {
    ConfigEntry given = entry(broker, "num.partitions");
    assertThat(given.source()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG);
    assertThat(given.isReadOnly()).isTrue();
    assertThat(given.type()).isEqualTo(ConfigEntry.ConfigType.INT);
    assertThat(entry(broker, "fetch.max.bytes").source()).isEqualTo(ConfigSource.DEFAULT_CONFIG);
  }

  /** By its own list, so that a newer Kafka shows what is missing. */
  @Test
  void programsFindAllSettingsOfKafka() throws Exception {
    Config found = describe(broker);
    List<String> differences = new ArrayList<>();
    for (ConfigKey key : AbstractKafkaConfig.CONFIG_DEF.configKeys().values()) {
      ConfigEntry entry = found.get(key.name);
      String expected = key.type + " " + defaultOf(key).orElse("");
      String shown = entry == null ? "missing" : entry.type() + " " + defaultOf(entry, key);
      if (!key.internalConfig && !shown.equals(expected) && !key.name.equals(LONGER_HERE)) {
        differences.add("%s: %s, not %s".formatted(key.name, shown, expected));
      }
    }
    assertThat(differences).isEmpty();
  }

  /** Kafka lists its internal settings and its throttles only while they are set. */
  @Test
  void whatKafkaLeavesOutWhileUnsetIsLeftOut() throws Exception {
    Set<String> unlisted = new HashSet<>(QuotaConfig.brokerQuotaConfigs().names());
    AbstractKafkaConfig.CONFIG_DEF.configKeys().values().stream()
        .filter(key -> key.internalConfig)
        .forEach(key -> unlisted.add(key.name));
    assertThat(describe(broker).entries())
        .filteredOn(entry -> entry.source() == ConfigSource.DEFAULT_CONFIG)
        .extracting(ConfigEntry::name)
        .filteredOn(unlisted::contains)
        .isEmpty();
  }

  /** Cruise Control waits for this after each batch of reassignments. */
  @Test
  void aDeletedThrottleHasNoValue() throws Exception {
    for (String rate : QuotaConfig.brokerQuotaConfigs().names()) {
      change(broker, rate, "10000000", OpType.SET).get();
      Await.until(rate + " is set", MAX_WAIT_MS, () -> describe(broker).get(rate) != null);
      await(broker, rate, "10000000");
      change(broker, rate, "", OpType.DELETE).get();
      Await.until(rate + " is gone", MAX_WAIT_MS, () -> describe(broker).get(rate) == null);
    }
  }

  private static Optional<String> defaultOf(ConfigKey key) {
    return key.hasDefault()
        ? Optional.ofNullable(ConfigDef.convertToString(key.defaultValue, key.type))
        : Optional.empty();
  }

  /** That of Kafka where a value was given, or is another on purpose. */
  private String defaultOf(ConfigEntry entry, ConfigKey key) {
    boolean isOwn =
        entry.source() != ConfigSource.DEFAULT_CONFIG
            || (subject.isBarnabas() && OWN_DEFAULTS.contains(key.name));
    return isOwn ? defaultOf(key).orElse("") : Objects.toString(entry.value(), "");
  }

  @Test
  void programsCanChangeWhatKafkaChangesForAllBrokers() throws Exception {
    Map<String, ConfigKey> keys = AbstractKafkaConfig.CONFIG_DEF.configKeys();
    List<AlterConfigOp> changes = new ArrayList<>();
    DynamicBrokerConfig.dynamicConfigUpdateModes()
        .forEach((name, mode) -> {
          if (mode.equals("cluster-wide")) {
            String value =
                Optional.ofNullable(keys.get(name))
                    .flatMap(BrokerSettingsTest::defaultOf)
                    .orElse("1000");
            changes.add(new AlterConfigOp(new ConfigEntry(name, value), OpType.SET));
          }
        });
    assertThat(changes).hasSizeGreaterThan(50);
    admin
        .incrementalAlterConfigs(
            Map.of(allBrokers, changes), new AlterConfigsOptions().validateOnly(true))
        .all()
        .get();
    assertThat(entry(broker, "log.cleaner.backoff.ms").isReadOnly()).isFalse();
  }

  @Test
  void settingsThatCannotBeChangedWhileTheBrokerRuns() {
    refused(change(broker, "num.partitions", "2", OpType.SET), InvalidRequestException.class);
    refused(change(allBrokers, "node.id", "2", OpType.SET), InvalidRequestException.class);
    refused(
        change(allBrokers, "message.max.bytes", "many", OpType.SET), InvalidRequestException.class);
  }

  private static void refused(KafkaFuture<?> future, Class<? extends Exception> with) {
    assertThatThrownBy(future::get).cause().isInstanceOf(with);
  }

  private KafkaFuture<Void> change(
      ConfigResource resource, String name, String value, OpType operation) {
    Map<ConfigResource, Collection<AlterConfigOp>> changes =
        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation)));
    return admin.incrementalAlterConfigs(changes).all();
  }

  private Config describe(ConfigResource resource) throws Exception {
    return Objects.requireNonNull(
        admin
            .describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true))
            .all()
            .get()
            .get(resource));
  }

  private ConfigEntry entry(ConfigResource resource, String name) throws Exception {
    return Objects.requireNonNull(describe(resource).get(name));
  }

  /** Apache Kafka's broker learns of a change a moment after its controller accepted it. */
  private void await(ConfigResource resource, String name, String expected) throws Exception {
    long deadline = System.currentTimeMillis() + MAX_WAIT_MS;
    while (!expected.equals(entry(resource, name).value())
        && System.currentTimeMillis() < deadline) {
      Thread.sleep(10);
    }
    assertThat(entry(resource, name).value()).isEqualTo(expected);
  }
}
