package io.barnabas.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/** Describes a node's settings to clients, without the values of passwords. */
public final class SettingDescriptions {
  private final NodeSettings node;
  private final SettingCatalog catalog;
  private final Values values;

  /** The given settings that only Apache Kafka uses. */
  private final Map<String, String> kafkaOnly;

  /**
   * Describes one setting of a node for DescribeConfigs.
   *
   * @param value empty if the setting has neither a value nor a default, or if it is a password
   * @param defaultValue empty if the setting has no default
   * @param isGiven whether the operator has given the value
   */
  public record Description(
      String name,
      Optional<String> value,
      Optional<String> defaultValue,
      boolean isGiven,
      ConfigDef.Type type,
      String documentation) {}

  SettingDescriptions(NodeSettings node, Map<String, String> kafkaOnly) {
    this.node = node;
    this.kafkaOnly = kafkaOnly;
    catalog = node.catalog();
    values = node.values();
  }

  /**
   * Describes all settings, sorted by name. Kafka-only settings are included, because tools look
   * for them.
   */
  public List<Description> all() {
    Set<String> names = new TreeSet<>(catalog.byAlias().keySet());
    names.addAll(values.given().keySet());
    for (Setting<?> setting : catalog.withKafkaOnly()) {
      boolean isUsedHere = catalog.find(setting.name()).isPresent();
      if (isUsedHere || !setting.key().internalConfig || kafkaOnly.containsKey(setting.name())) {
        names.add(setting.name());
      }
    }
    return names.stream().flatMap(name -> find(name).stream()).toList();
  }

  public Optional<Description> find(String name) {
    return catalog
        .find(name)
        .map(this::of)
        .or(() -> Optional.ofNullable(catalog.byAlias().get(name)).map(own -> ofAlias(name, own)))
        .or(() -> ofListener(name))
        .or(() -> catalog.kafkaOnly().find(name).map(this::ofKafka));
  }

  Description of(Setting<?> setting) {
    return shown(setting, values.parsed(setting), values.isGiven(setting));
  }

  private Description ofAlias(String alias, Setting<?> setting) {
    Description same = of(setting);
    // The alias, security.inter.broker.protocol, has the protocol as its value, not the listener.
    Optional<String> value =
        setting.equals(ClusterSettings.INTER_BROKER_LISTENER)
            ? Optional.ofNullable(
                node.part(ListenerSettings.class)
                    .protocols()
                    .get(node.cluster().interBrokerListener()))
            : same.value();
    return new Description(
        alias, value, value, same.isGiven(), same.type(), "Another name of " + setting + ".");
  }

  /** Describes a per-listener setting. Returns empty unless the operator has given it. */
  private Optional<Description> ofListener(String name) {
    return ListenerSetting.parse(catalog, name)
        .filter(_ -> values.givenText(name).isPresent())
        .map(parsed -> of(parsed.setting()))
        .map(general ->
            new Description(
                name,
                values
                    .givenText(name)
                    .filter(_ -> general.type() != ConfigDef.Type.PASSWORD)
                    .map(String::trim),
                Optional.empty(),
                true,
                general.type(),
                general.documentation()));
  }

  private Description ofKafka(Setting<?> setting) {
    ConfigKey key = setting.key();
    String given = kafkaOnly.get(key.name);
    Object value =
        given == null ? key.defaultValue : ConfigDef.parseType(key.name, given, key.type);
    return shown(setting, Optional.ofNullable(value), given != null);
  }

  private static Description shown(Setting<?> setting, Optional<Object> value, boolean isGiven) {
    ConfigKey key = setting.key();
    return new Description(
        key.name,
        key.type == ConfigDef.Type.PASSWORD ? Optional.empty() : value.map(Values::string),
        Optional.ofNullable(key.defaultValue).map(Values::string),
        isGiven,
        setting.shownType(),
        String.valueOf(key.documentation));
  }
}
