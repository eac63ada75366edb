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
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/** All settings that a node knows: its own, and those that its features declare. Thread-safe. */
public final class SettingCatalog {
  /** The text that is printed in place of a setting name that may be part of a secret. */
  private static final String HIDDEN = "(not shown)";

  /**
   * Matches text that looks like a setting name. Setting names contain dots, whereas lines of a
   * Base64 key do not.
   */
  private static final Pattern DOTTED = Pattern.compile("[\\w-]+\\.[\\w.-]+");

  private final Declarations declarations;
  private final Optional<Supplier<PluginFiles>> pluginFiles;
  private final ConfigDef definitions = new ConfigDef();
  private final Map<String, Setting<?>> byName = new HashMap<>();
  private final Map<String, Setting<?>> byAlias = new HashMap<>();
  private final Map<String, List<Setting<?>>> byTopicSetting = new HashMap<>();
  private final Set<String> live = new TreeSet<>();

  // Built on first use, which most startups avoid. Racing threads build equal objects.
  private volatile @Nullable KafkaOnly kafkaOnly;
  private volatile @Nullable BrokerSettings ofBrokers;

  private SettingCatalog(Declarations declarations, Optional<Supplier<PluginFiles>> pluginFiles) {
    this.pluginFiles = pluginFiles;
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
    return new SettingCatalog(withCommon(features), Optional.empty());
  }

  private static Declarations withCommon(Declarations... features) {
    return Declarations.of(
        NodeSettings.ALL,
        ListenerSettings.ALL,
        ClusterSettings.ALL,
        DataPaths.ALL,
        NewTopicSettings.ALL,
        PluginSettings.ALL,
        Declarations.of(features));
  }

  /** This catalog with the settings of one more feature. */
  public SettingCatalog with(Declarations feature) {
    return new SettingCatalog(Declarations.of(declarations, feature), pluginFiles);
  }

  /**
   * The settings of every node and of these features, in a catalog that looks for the classes of
   * plug-ins and runs config providers. It asks the supplier only if a setting names such a class.
   */
  public static SettingCatalog withPlugins(Supplier<PluginFiles> files, Declarations... features) {
    return new SettingCatalog(withCommon(features), Optional.of(files));
  }

  /**
   * Parses and validates the given settings. All others get their defaults.
   *
   * @throws SettingsException listing all settings that prevent startup
   */
  public NodeSettings parse(Map<String, String> given) throws SettingsException {
    return SettingsReader.read(this, given, pluginFiles).result();
  }

  /**
   * Classifies each given setting as in use, without effect or invalid, without throwing for
   * invalid ones.
   */
  public List<GivenSetting> verdicts(Map<String, String> given) {
    return SettingsReader.read(this, given, pluginFiles).verdicts();
  }

  /**
   * Returns a given setting's name for logs and terminals, or a placeholder if it does not look
   * like a name. Each line of a private key or JAAS text that was pasted without backslashes is
   * parsed as a name, and must not be printed.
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
    return live.contains(name)
        || name.equals(PluginSettings.PRINCIPAL_BUILDER.name())
        || kafkaOnly().find(name).filter(Setting::isLive).isPresent();
  }

  /**
   * Returns the definitions against which the controller validates dynamic broker settings. They
   * include the Kafka-only settings, because tools set them.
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
        } else if (setting.equals(PluginSettings.PRINCIPAL_BUILDER)) {
          PluginSettings.defineDynamicBuilder(changeable);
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

  /** Returns the declared settings as a Kafka ConfigDef. Callers must not modify it. */
  public ConfigDef definitions() {
    return definitions;
  }

  Optional<Setting<?>> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  Map<String, Setting<?>> byAlias() {
    return Collections.unmodifiableMap(byAlias);
  }

  /**
   * Returns the declared name of a setting if the given name is an alias, and otherwise the given
   * name.
   */
  String ownName(String name) {
    Setting<?> aliased = byAlias.get(name);
    return aliased == null ? name : aliased.name();
  }

  /**
   * Maps each topic setting to the node settings that supply its default, in order of precedence.
   */
  Map<String, List<Setting<?>>> byTopicSetting() {
    return Collections.unmodifiableMap(byTopicSetting);
  }

  /** Returns the sorted names of the declared settings that can be changed while the node runs. */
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
