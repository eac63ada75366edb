package io.barnabas.settings;

import io.barnabas.settings.NodeSettings.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Describes a node's settings to clients, without the values of passwords.
 *
 * @param given the given settings that take effect, under the node's own names
 * @param kafkaOnly the given settings that only Apache Kafka uses
 */
record SettingDescriptions(
    Map<String, String> given,
    Map<String, String> kafkaOnly,
    Values values,
    Optional<String> interBrokerProtocol) {
  /** All settings by name. Programs also look for those that only Apache Kafka has. */
  List<Setting> all() {
    return Stream.of(
            Definitions.all().names().stream(),
            GivenSettings.OTHER_NAMES.keySet().stream(),
            given.keySet().stream().filter(name -> ListenerSetting.parse(name).isPresent()),
            KafkaOnly.settings().definitions().configKeys().values().stream()
                .filter(key -> !key.internalConfig || kafkaOnly.containsKey(key.name))
                .map(key -> key.name))
        .flatMap(names -> names)
        .sorted()
        .flatMap(name -> setting(name).stream())
        .toList();
  }

  /** The setting of this name. */
  Optional<Setting> setting(String name) {
    return Optional.ofNullable(Definitions.all().configKeys().get(name))
        .map(
            key ->
                shown(
                    key,
                    TokenDefinitions.type(key),
                    Optional.ofNullable(values.get(name)),
                    given.containsKey(name)))
        .or(
            () ->
                Optional.ofNullable(GivenSettings.OTHER_NAMES.get(name))
                    .map(o -> otherName(name, o)))
        .or(() -> settingOfListener(name))
        .or(() -> settingOfKafka(name));
  }

  /** Such a setting exists only if it was given. */
  private Optional<Setting> settingOfListener(String name) {
    return ListenerSetting.parse(name)
        .filter(_ -> given.containsKey(name))
        .flatMap(parsed -> setting(parsed.setting()))
        .map(
            general ->
                new Setting(
                    name,
                    Optional.ofNullable(given.get(name))
                        .filter(_ -> general.type() != ConfigDef.Type.PASSWORD)
                        .map(String::trim),
                    Optional.empty(),
                    true,
                    general.type(),
                    general.documentation()));
  }

  private Optional<Setting> settingOfKafka(String name) {
    KafkaOnly others = KafkaOnly.settings();
    return Optional.ofNullable(others.definitions().configKeys().get(name))
        .map(key -> shown(key, others.type(key), ofKafka(key), kafkaOnly.containsKey(name)));
  }

  private Optional<Object> ofKafka(ConfigDef.ConfigKey key) {
    return Optional.ofNullable(
        kafkaOnly.containsKey(key.name)
            ? ConfigDef.parseType(key.name, kafkaOnly.get(key.name), key.type)
            : key.defaultValue);
  }

  private static Setting shown(
      ConfigDef.ConfigKey key, ConfigDef.Type type, Optional<Object> value, boolean isGiven) {
    return new Setting(
        key.name,
        key.type == ConfigDef.Type.PASSWORD ? Optional.empty() : value.map(Values::string),
        Optional.ofNullable(key.defaultValue).map(Values::string),
        isGiven,
        type,
        String.valueOf(key.documentation));
  }

  private Setting otherName(String name, String here) {
    Setting same = setting(here).orElseThrow();
    // Kafka's setting names the protocol, not the listener.
    Optional<String> value =
        name.equals(GivenSettings.PROTOCOL_AMONG_NODES) ? interBrokerProtocol : same.value();
    return new Setting(
        name, value, value, same.isGiven(), same.type(), "Another name of " + here + ".");
  }
}
