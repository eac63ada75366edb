package io.barnabas.cluster.configs;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.ClientMetricsSettings;
import io.barnabas.metadata.settings.GroupSettings;
import io.barnabas.metadata.settings.TopicSetting;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.LiveSettings.Value;
import io.barnabas.settings.SettingDescriptions.Description;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * Lists settings with their values and sources for DescribeConfigs, as of one metadata image. An
 * instance serves one response on one thread, because it caches the topic defaults.
 *
 * <p>Topics and groups have dozens of settings each, most of which have the same value everywhere.
 * Their descriptions share the equal entries, so that a response about all of them takes less heap
 * than they do themselves.
 */
public final class ConfigDescriber {
  private final LiveSettings settings;
  private final ClusterImage image;
  private final Map<String, String> topicDefaults;
  private final Map<String, List<Value>> valuesForTopics = new HashMap<>();
  private final Map<String, ConfigDef.ConfigKey> topicKeys =
      TopicSettings.definitions().configKeys();
  private final List<ConfigDef.ConfigKey> groupKeys = sorted(GroupSettings.definitions());
  private final Map<TopicSetting, DescribeConfigsResourceResult> topicEntries = new HashMap<>();
  private final Map<GroupSetting, DescribeConfigsResourceResult> groupEntries = new HashMap<>();

  /** A setting of a group, with the group's own value if it has one. */
  private record GroupSetting(ConfigDef.ConfigKey key, Optional<String> own) {}

  public ConfigDescriber(LiveSettings settings, ClusterImage image) {
    this.settings = settings;
    this.image = image;
    topicDefaults = settings.topicDefaults(image);
  }

  /** All settings of a topic. */
  List<DescribeConfigsResourceResult> describeTopic(String name) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, name));
    return TopicSettings.effective(own, TopicSettings.inheritedBy(name, topicDefaults)).stream()
        .map(setting -> topicEntries.computeIfAbsent(setting, this::describe))
        .toList();
  }

  private DescribeConfigsResourceResult describe(TopicSetting setting) {
    List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
    if (setting.source() == TopicSetting.Source.TOPIC) {
      synonyms.add(synonym(setting.name(), setting.value(), ConfigSource.TOPIC_CONFIG));
    }
    valuesForTopic(setting).forEach(v -> synonyms.add(synonym(v)));
    if (synonyms.isEmpty()) {
      synonyms.add(synonym(setting.name(), setting.value(), ConfigSource.DEFAULT_CONFIG));
    }
    ConfigDef.ConfigKey key = Objects.requireNonNull(topicKeys.get(setting.name()));
    return result(setting.name(), Optional.of(setting.value()), synonyms)
        .setConfigSource(source(setting).id())
        .setConfigType(type(key.type))
        .setDocumentation(key.documentation);
  }

  /** Where the value of a topic's setting comes from. */
  public ConfigSource source(TopicSetting setting) {
    return switch (setting.source()) {
      case TOPIC -> ConfigSource.TOPIC_CONFIG;
      case NODE ->
          valuesForTopic(setting).stream()
              .findFirst()
              .map(value -> source(value.source()))
              .orElse(ConfigSource.DEFAULT_CONFIG);
      case DEFAULT -> ConfigSource.DEFAULT_CONFIG;
    };
  }

  private List<Value> valuesForTopic(TopicSetting setting) {
    return valuesForTopics.computeIfAbsent(
        setting.name(), name -> settings.valuesForTopic(name, image));
  }

  /**
   * The settings of this node. Kafka's throttles and internal settings appear only if they are set.
   * Cruise Control relies on that: it waits until a throttle that it has deleted is gone.
   */
  List<DescribeConfigsResourceResult> describeThisNode() {
    Set<String> unlisted = settings.atStart().catalog().unlistedDefaults().keySet();
    return settings.atStart().descriptions().all().stream()
        .map(this::describeThisNode)
        .filter(it ->
            it.configSource() != ConfigSource.DEFAULT_CONFIG.id() || !unlisted.contains(it.name()))
        .toList();
  }

  private DescribeConfigsResourceResult describeThisNode(Description setting) {
    List<Value> values = settings.values(setting, image);
    Optional<Value> first = values.stream().findFirst();
    boolean secret = setting.type() == ConfigDef.Type.PASSWORD;
    ConfigSource source =
        first.map(value -> source(value.source())).orElse(ConfigSource.DEFAULT_CONFIG);
    List<DescribeConfigsSynonym> synonyms = values.stream().map(ConfigDescriber::synonym).toList();
    if (secret) {
      synonyms.forEach(synonym -> synonym.setValue(null));
    }
    return result(setting.name(), secret ? Optional.empty() : first.map(Value::value), synonyms)
        .setConfigSource(source.id())
        .setConfigType(type(setting.type()))
        .setReadOnly(!settings.atStart().catalog().isChangeable(setting.name()))
        .setIsSensitive(secret)
        .setDocumentation(setting.documentation());
  }

  /**
   * Describes the dynamic cluster-wide broker defaults: only the settings that were changed for all
   * nodes at run time.
   */
  List<DescribeConfigsResourceResult> describeClusterDefaults() {
    return settings.atStart().descriptions().all().stream()
        .flatMap(s -> describeClusterDefault(s).stream())
        .toList();
  }

  private Optional<DescribeConfigsResourceResult> describeClusterDefault(Description setting) {
    return settings.values(setting, image).stream()
        .filter(value -> value.source() == LiveSettings.Source.ALL_NODES)
        .findFirst()
        .map(value ->
            result(setting.name(), Optional.of(value.value()), List.of(synonym(value)))
                .setConfigSource(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id())
                .setConfigType(type(setting.type()))
                .setDocumentation(setting.documentation()));
  }

  /**
   * All settings of a group, even if the group does not exist. Kafka's internal settings appear
   * only if they are set.
   */
  List<DescribeConfigsResourceResult> describeGroup(String name) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, name));
    return groupKeys.stream()
        .filter(key -> !key.internalConfig || own.containsKey(key.name))
        .map(key -> new GroupSetting(key, Optional.ofNullable(own.get(key.name))))
        .map(setting -> groupEntries.computeIfAbsent(setting, this::describe))
        .toList();
  }

  private DescribeConfigsResourceResult describe(GroupSetting setting) {
    ConfigDef.ConfigKey key = setting.key();
    List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
    setting
        .own()
        .map(typed -> GroupSettings.canonicalValue(key.name, typed))
        .ifPresent(value -> synonyms.add(synonym(key.name, value, ConfigSource.GROUP_CONFIG)));
    synonyms.addAll(inheritedByGroup(key));
    DescribeConfigsSynonym first = synonyms.getFirst();
    return result(key.name, Optional.of(first.value()), synonyms)
        .setConfigSource(first.source())
        .setConfigType(type(key.type))
        .setDocumentation(key.documentation);
  }

  /**
   * Returns the broker settings from which a group inherits this setting if it has no value of its
   * own, in order of precedence.
   */
  private List<DescribeConfigsSynonym> inheritedByGroup(ConfigDef.ConfigKey key) {
    String name = GroupSettings.brokerSynonym(key.name);
    return settings
        .atStart()
        .descriptions()
        .find(name)
        .map(setting ->
            settings.values(setting, image).stream().map(ConfigDescriber::synonym).toList())
        .orElseGet(() -> List.of(synonym(name, defaultOf(key), ConfigSource.DEFAULT_CONFIG)));
  }

  /**
   * Describes all settings of a client metrics subscription. If the subscription does not exist,
   * the result has the defaults.
   */
  List<DescribeConfigsResourceResult> describeClientMetrics(String name) {
    Map<String, String> own =
        image.configsOf(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name));
    ConfigSource ownSource = ConfigSource.CLIENT_METRICS_CONFIG;
    List<DescribeConfigsResourceResult> all = new ArrayList<>();
    for (ConfigDef.ConfigKey key : sorted(ClientMetricsSettings.definitions())) {
      @Nullable String typed = own.get(key.name);
      @Nullable String value =
          typed == null ? null : ClientMetricsSettings.canonicalValue(key.name, typed);
      all.add(
          result(
                  key.name,
                  Optional.of(value == null ? defaultOf(key) : value),
                  value == null ? List.of() : List.of(synonym(key.name, value, ownSource)))
              .setConfigSource((value == null ? ConfigSource.DEFAULT_CONFIG : ownSource).id())
              .setConfigType(type(key.type))
              .setDocumentation(key.documentation));
    }
    return all;
  }

  /** The levels of this program's loggers; none if they cannot be changed while it runs. */
  static List<DescribeConfigsResourceResult> describeLoggers(Optional<LoggerLevels> loggers) {
    List<DescribeConfigsResourceResult> all = new ArrayList<>();
    loggers.ifPresent(levels ->
        levels
            .levels()
            .forEach((name, level) ->
                all.add(
                    result(name, Optional.of(level), List.of())
                        .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id()))));
    return all;
  }

  private static List<ConfigDef.ConfigKey> sorted(ConfigDef definitions) {
    return definitions.configKeys().values().stream()
        .sorted((a, b) -> a.name.compareTo(b.name))
        .toList();
  }

  private static String defaultOf(ConfigDef.ConfigKey key) {
    return String.valueOf(ConfigDef.convertToString(key.defaultValue, key.type));
  }

  private static DescribeConfigsResourceResult result(
      String name, Optional<String> value, List<DescribeConfigsSynonym> synonyms) {
    return new DescribeConfigsResourceResult()
        .setName(name)
        .setValue(value.orElse(null))
        .setSynonyms(synonyms);
  }

  private static DescribeConfigsSynonym synonym(Value value) {
    return synonym(value.name(), value.value(), source(value.source()));
  }

  private static DescribeConfigsSynonym synonym(String name, String value, ConfigSource source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
  }

  private static ConfigSource source(LiveSettings.Source source) {
    return switch (source) {
      case THIS_NODE -> ConfigSource.DYNAMIC_BROKER_CONFIG;
      case ALL_NODES -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
      case START -> ConfigSource.STATIC_BROKER_CONFIG;
      case DEFAULT -> ConfigSource.DEFAULT_CONFIG;
    };
  }

  private static byte type(ConfigDef.Type type) {
    return ConfigType.valueOf(type.name()).id();
  }
}
