package io.barnabas.settings;

import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.SimilarName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/** All settings that a node knows: its own, and those that its features declare. Thread-safe. */
public final class SettingCatalog {
  /** Stands for a name that is not printed. */
  private static final String HIDDEN = "(not shown)";

  /** Names of settings have dots, and Base64 has none. */
  private static final Pattern DOTTED = Pattern.compile("[\\w-]+\\.[\\w.-]+");

  private final Declarations declarations;
  private final ConfigDef definitions = new ConfigDef();
  private final Map<String, Setting<?>> byName = new HashMap<>();
  private final Map<String, Setting<?>> byAlias = new HashMap<>();
  private final Map<String, List<Setting<?>>> byTopicSetting = new HashMap<>();
  private final Set<String> live = new TreeSet<>();

  // Most starts need neither. Threads that race make equal ones.
  private volatile @Nullable KafkaOnly kafkaOnly;
  private volatile @Nullable BrokerSettings ofBrokers;

  private SettingCatalog(Declarations declarations) {
    this.declarations = declarations;
    for (Setting<?> setting : declarations.settings()) {
      // Refuses a name that is declared twice.
      definitions.define(setting.key());
      byName.put(setting.name(), setting);
      setting.alias().ifPresent(alias -> byAlias.put(alias, setting));
      setting
          .topicDefault()
          .ifPresent(
              of -> byTopicSetting.computeIfAbsent(of.name(), _ -> new ArrayList<>()).add(setting));
      if (setting.isLive()) {
        live.add(setting.name());
      }
    }
  }

  /** The settings of every node, and those of these features. */
  public static SettingCatalog of(Declarations... features) {
    return new SettingCatalog(
        Declarations.of(
            NodeSettings.ALL,
            ListenerSettings.ALL,
            ClusterSettings.ALL,
            DataPaths.ALL,
            NewTopicSettings.ALL,
            Declarations.of(features)));
  }

  /** This catalog with the settings of one more feature. */
  public SettingCatalog with(Declarations feature) {
    return new SettingCatalog(Declarations.of(declarations, feature));
  }

  /**
   * Reads settings; those not given have their defaults.
   *
   * @throws SettingsException listing all settings that prevent the start
   */
  public NodeSettings parse(Map<String, String> given) throws SettingsException {
    return SettingsReader.read(this, given).result();
  }

  /** The verdict on each given setting, whether or not a node can start with them. */
  public List<GivenSetting> verdicts(Map<String, String> given) {
    return SettingsReader.read(this, given).verdicts();
  }

  /**
   * A given name for logs and terminals. A private key or a JAAS text that was pasted without
   * backslashes makes a "name" of each of its lines, so text that looks like no setting is hidden.
   */
  public String shownName(String name) {
    return name.isEmpty() || isPrintable(name) ? name : HIDDEN;
  }

  boolean isPrintable(String name) {
    return DOTTED.matcher(name).matches()
        || ObsoleteSettings.find(name, name, "").isPresent()
        || SimilarName.of(name, definitions.names()).isPresent();
  }

  /** Whether a setting can be changed while the node runs. */
  public boolean isChangeable(String name) {
    return live.contains(name) || kafkaOnly().find(name).filter(Setting::isLive).isPresent();
  }

  /**
   * What the controller checks changes of brokers' settings against. It includes the settings that
   * only Apache Kafka uses, because programs set them.
   */
  public BrokerSettings ofBrokers() {
    BrokerSettings known = ofBrokers;
    if (known == null) {
      ConfigDef changeable = new ConfigDef();
      Set<String> atStart = new HashSet<>(byAlias.keySet());
      for (Setting<?> setting : withKafkaOnly()) {
        // Programs may set config.providers, as in Kafka. A node uses only its own file's value.
        if (setting.isLive() || setting.equals(NodeSettings.PROVIDERS)) {
          changeable.define(setting.key());
        } else {
          atStart.add(setting.name());
        }
      }
      known =
          new BrokerSettings(
              changeable,
              atStart,
              (name, value) -> find(name).flatMap(it -> it.nearest(value)).orElse(value));
      ofBrokers = known;
    }
    return known;
  }

  public KafkaOnly kafkaOnly() {
    KafkaOnly known = kafkaOnly;
    if (known == null) {
      known = new KafkaOnly(byName.keySet());
      kafkaOnly = known;
    }
    return known;
  }

  List<Setting<?>> withKafkaOnly() {
    return Declarations.of(declarations, kafkaOnly().declarations()).settings();
  }

  Declarations declarations() {
    return declarations;
  }

  /** Callers must not add to them. */
  public ConfigDef definitions() {
    return definitions;
  }

  Optional<Setting<?>> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  Map<String, Setting<?>> byAlias() {
    return Collections.unmodifiableMap(byAlias);
  }

  /** The declared name for an alias; any other name stays. */
  String ownName(String name) {
    Setting<?> aliased = byAlias.get(name);
    return aliased == null ? name : aliased.name();
  }

  /** The settings that give each topic setting its default, the strongest first. */
  Map<String, List<Setting<?>>> byTopicSetting() {
    return Collections.unmodifiableMap(byTopicSetting);
  }

  /** The names of the declared settings that are live, sorted. */
  Set<String> live() {
    return Collections.unmodifiableSet(live);
  }

  /** The defaults of the settings that DescribeConfigs leaves out while they are unset, by name. */
  public Map<String, String> unlistedDefaults() {
    return declarations.settings().stream()
        .map(Setting::key)
        .filter(key -> key.internalConfig)
        .collect(Collectors.toMap(key -> key.name, key -> Values.string(key.defaultValue)));
  }
}
