package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.metadata.settings.TieredTopicSettings;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.types.Password;

/** A node's settings under Kafka's names, checked and complete. Immutable. */
public final class NodeSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<List<String>> PROVIDERS =
      DECLARE
          .ofList("config.providers", "")
          .doc(
              LOW,
              "The names of providers, which supply values from files or the environment. With"
                  + " config.providers=file and"
                  + " config.providers.file.class="
                  + "org.apache.kafka.common.config.provider.FileConfigProvider,"
                  + " ${file:/run/secrets.properties:admin} stands for the value admin in that"
                  + " file. DirectoryConfigProvider takes a whole file, EnvVarConfigProvider a"
                  + " variable of the environment. Any other class is a plug-in.");
  static final Setting<Integer> NODE_ID =
      DECLARE.ofInt("node.id", 1, atLeast(0)).alias("broker.id").doc(HIGH, "The id of this node.");
  private static final Setting<String> CLUSTER_ID =
      DECLARE
          .ofString("cluster.id", "")
          .doc(
              HIGH,
              "The cluster that this node belongs to. Empty means the cluster of its data"
                  + " directory, or a new cluster if the directory is empty.");
  private static final Setting<String> RACK =
      DECLARE
          .ofString("broker.rack", "")
          .doc("The rack of this node; empty if that does not matter.");

  static final Declarations ALL = DECLARE.build();

  private final SettingCatalog catalog;
  private final Values values;
  private final Map<String, String> kafkaOnly;
  private final Map<String, String> ofProviders;
  private final Map<String, String> originals;
  private final List<GivenSetting> verdicts;
  private final Map<Class<?>, Object> parts;
  private final int nodeId;
  private final Map<String, String> topicDefaults;

  NodeSettings(
      SettingCatalog catalog, GivenSettings given, Values values, Map<Class<?>, Object> parts) {
    this.catalog = catalog;
    this.values = values;
    this.parts = Map.copyOf(parts);
    kafkaOnly = Map.copyOf(given.kafkaOnly());
    ofProviders = Map.copyOf(given.ofProviders());
    originals = Map.copyOf(given.asGiven());
    verdicts = given.all();
    nodeId = values.get(NODE_ID);
    topicDefaults = Collections.unmodifiableMap(findTopicDefaults());
  }

  /** The given value of a setting, or else its default. */
  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** Returns all values, with lookups for single listeners and for whether a setting was given. */
  public Values values() {
    return values;
  }

  /**
   * Returns the parsed group of settings of this type, which a check has stored with {@link
   * SettingsReader#keep}.
   */
  public <T> T part(Class<T> type) {
    return type.cast(Objects.requireNonNull(parts.get(type), type::getName));
  }

  public SettingCatalog catalog() {
    return catalog;
  }

  /** Returns how the node treats each setting that the operator has given, sorted by name. */
  public List<GivenSetting> given() {
    return verdicts;
  }

  /**
   * Returns all given settings as text, also the unknown ones, with their placeholders resolved.
   */
  public Map<String, String> originals() {
    return originals;
  }

  /** The id of this node, 0 or more. */
  public int nodeId() {
    return nodeId;
  }

  /** The cluster that the node must belong to, if the setting is given. */
  public Optional<String> clusterId() {
    return values.text(CLUSTER_ID);
  }

  public Optional<String> rack() {
    return values.text(RACK);
  }

  /** Returns the addresses on which the node listens, except that of the controller listener. */
  public List<ListenerAddress> listeners() {
    return part(ListenerSettings.class).listeners();
  }

  /** The addresses for clients, named as in {@link #listeners}. Port 0 means the bound port. */
  public List<ListenerAddress> advertisedListeners() {
    return part(ListenerSettings.class).advertised();
  }

  /** The name of the controller listener, whether or not this node has one. */
  public String controllerListenerName() {
    return part(ListenerSettings.class).quorumName();
  }

  /** The security protocol of one of the {@link #listeners}, under Kafka's name. */
  public String securityProtocol(String listener) {
    return part(ListenerSettings.class).protocols().getOrDefault(listener, listener);
  }

  public ClusterSettings cluster() {
    return part(ClusterSettings.class);
  }

  /** The data directories, at least one, each once. */
  public List<Path> logDirs() {
    return part(DataPaths.class).logDirs();
  }

  /** The directory of the cluster metadata, usually one of {@link #logDirs}. */
  public Path metadataLogDir() {
    return part(DataPaths.class).metadataLogDir();
  }

  /**
   * Returns this node's defaults for topic settings, keyed by the topic setting's name, and an
   * entry that says whether tiered storage is enabled.
   */
  public Map<String, String> topicDefaults() {
    return topicDefaults;
  }

  private Map<String, String> findTopicDefaults() {
    Map<String, String> defaults = new TreeMap<>();
    catalog
        .byTopicSetting()
        .forEach((name, settings) ->
            settings.forEach(setting ->
                forTopics(setting).ifPresent(value -> defaults.putIfAbsent(name, value))));
    values
        .givenText(TieredTopicSettings.SYSTEM_ENABLE)
        .filter(text -> Boolean.parseBoolean(text.trim()))
        .ifPresent(_ -> defaults.put(TieredTopicSettings.SYSTEM_ENABLE, "true"));
    return defaults;
  }

  private Optional<String> forTopics(Setting<?> setting) {
    Optional<TimeUnit> unit = setting.topicDefault().orElseThrow().unit();
    return values
        .parsed(setting)
        .map(value ->
            unit.isPresent() && value instanceof Number time
                ? Long.toString(Math.max(-1, unit.get().toMillis(time.longValue())))
                : Values.string(value));
  }

  /** A copy of these settings with some values replaced. */
  public NodeSettings with(Map<String, String> others) throws SettingsException {
    Map<String, String> all = new TreeMap<>(values.given());
    all.putAll(kafkaOnly);
    all.putAll(ofProviders);
    all.putAll(others);
    // The placeholders are resolved already, and their files may be gone.
    all.remove(PROVIDERS.name());
    return SettingsReader.read(catalog, all, Optional.empty()).result();
  }

  /**
   * Resolves a config provider's placeholder that a client has supplied, to its current value. May
   * read a file.
   *
   * @throws SettingsException if there is no such value, or if the provider is not restricted to
   *     certain files or variables
   */
  public String resolvePlaceholder(String provider, String placeholder) throws SettingsException {
    return ConfigProviders.lookUp(ofProviders, provider, placeholder);
  }

  /** Returns the view of these settings that DescribeConfigs shows to clients. */
  public SettingDescriptions descriptions() {
    return new SettingDescriptions(this, kafkaOnly);
  }

  /**
   * Returns whether a per-listener TLS setting, such as {@code
   * listener.name.x.ssl.keystore.location}, already has this value, either directly or from the
   * setting for all listeners.
   */
  public boolean hasTlsValue(String name, String value) {
    return ListenerSetting.parse(catalog, name)
        .filter(ListenerSetting::isOfTls)
        .filter(one -> part(ListenerSettings.class).hasTls(one.listener().toUpperCase(Locale.ROOT)))
        .flatMap(one -> values.forListener(one.listener()).parsed(one.setting()))
        .map(own -> own instanceof Password password ? password.value() : Values.string(own))
        .filter(value.trim()::equals)
        .isPresent();
  }
}
