package io.barnabas.settings;

import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.config.ClusterDefaults;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.replica.throttle.ThrottleSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A node's settings, with the changes made while it runs. The changes are in the cluster's image,
 * and take effect at once. Thread-safe.
 */
public final class LiveSettings {
  private static final String SENDING_RATE = "leader.replication.throttled.rate";
  private static final String FETCHING_RATE = "follower.replication.throttled.rate";
  private static final String MOVING_RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

  /** Those of this node's settings that take effect at once; topics inherit most of them. */
  private static final Set<String> CHANGEABLE = changeable();

  private final NodeSettings atStart;
  private final ConfigResource thisNode;
  private final ConfigResource allNodes = new ConfigResource(ConfigResource.Type.BROKER, "");

  /** Most images have the same changes as the one before. */
  private volatile Changed last;

  private record Changed(Map<String, String> changes, NodeSettings settings) {}

  /** Applies changes on top of the settings that the node was started with. */
  public LiveSettings(NodeSettings atStart) {
    this.atStart = atStart;
    last = new Changed(Map.of(), atStart);
    thisNode = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(atStart.nodeId()));
  }

  private static Set<String> changeable() {
    Set<String> names = new HashSet<>(TopicSynonyms.live());
    names.addAll(
        Set.of(
            SENDING_RATE,
            FETCHING_RATE,
            MOVING_RATE,
            SettingNames.CORDONED,
            "group.consumer.assignment.interval.ms",
            "group.streams.assignment.interval.ms",
            "log.cleaner.backoff.ms",
            "log.cleaner.dedupe.buffer.size",
            "log.cleaner.io.buffer.load.factor",
            "log.cleaner.io.max.bytes.per.second",
            ConnectionDefinitions.MOST,
            ConnectionDefinitions.CREATION_RATE,
            ConnectionDefinitions.PER_HOST,
            ConnectionDefinitions.OF_HOSTS,
            "producer.id.expiration.ms"));
    return Set.copyOf(names);
  }

  /** Made when a setting is changed for the first time, as a start need not wait for it. */
  private static final class OfBrokers {
    static final BrokerSettings ALL = sortOut();
  }

  /**
   * The settings that can be changed while a broker runs. They include some that only Apache Kafka
   * uses, because programs set them.
   */
  public static BrokerSettings ofBrokers() {
    return OfBrokers.ALL;
  }

  private static BrokerSettings sortOut() {
    ConfigDef live = new ConfigDef();
    Set<String> atStart = new HashSet<>(GivenSettings.OTHER_NAMES.keySet());
    for (ConfigDef all : List.of(Definitions.all(), KafkaOnly.settings().definitions())) {
      for (ConfigDef.ConfigKey key : all.configKeys().values()) {
        // Programs may set config.providers, as in Kafka. A node uses only its own file's value.
        if (isChangeable(key.name) || key.name.equals(ConfigProviders.NAMES)) {
          live.define(key);
        } else {
          atStart.add(key.name);
        }
      }
    }
    return new BrokerSettings(live, atStart);
  }

  /** Whether a setting can be changed while the node runs. */
  public static boolean isChangeable(String name) {
    return CHANGEABLE.contains(name) || KafkaOnly.settings().isLive(name);
  }

  /** The defaults of topics' settings, as of an image. */
  public Map<String, String> topicDefaults(ClusterImage image) {
    return asOf(image).topicDefaults();
  }

  /** All settings as of an image. Returns the same object until one of them changes. */
  public NodeSettings asOf(ClusterImage image) {
    Map<String, String> changes = new HashMap<>(image.configsOf(allNodes));
    changes.putAll(image.configsOf(thisNode));
    changes.keySet().retainAll(CHANGEABLE);
    // The list may name directories of other nodes, which this node's check would refuse.
    changes.remove(SettingNames.CORDONED);
    // Released versions accepted NaN as a number.
    changes.values().removeIf(value -> value.trim().endsWith("NaN"));
    Changed known = last;
    if (!known.changes.equals(changes)) {
      known = new Changed(changes, with(changes));
      last = known;
    }
    return known.settings;
  }

  private NodeSettings with(Map<String, String> changes) {
    try {
      return atStart.with(changes);
    } catch (SettingsException e) {
      // The controller checked each change against its definition before it committed it.
      throw new IllegalStateException("The cluster metadata has an invalid setting", e);
    }
  }

  /** How fast this node may copy throttled replicas. */
  public ThrottleSettings throttles() {
    return new ThrottleSettings(
        image -> {
          NodeSettings now = asOf(image);
          return new ThrottleSettings.Rates(
              now.bytesPerSecond(SENDING_RATE),
              now.bytesPerSecond(FETCHING_RATE),
              now.bytesPerSecond(MOVING_RATE));
        },
        atStart.replicationQuotaWindows(),
        atStart.replicationQuotaWindowSeconds());
  }

  /**
   * Whether a data directory takes no new partitions. Unknown directories in the setting are
   * ignored.
   */
  public boolean isCordoned(Path directory, ClusterImage image) {
    String cordoned =
        Optional.ofNullable(image.configsOf(thisNode).get(SettingNames.CORDONED))
            .or(() -> Optional.ofNullable(image.configsOf(allNodes).get(SettingNames.CORDONED)))
            .orElseGet(atStart::cordonedLogDirs);
    return DataPaths.isNamed(cordoned, directory);
  }

  /** The ids of the directories that take no new partitions. */
  public List<Uuid> cordoned(LogDirectories directories, ClusterImage image) {
    return directories.byId().entrySet().stream()
        .filter(each -> isCordoned(each.getValue().path(), image))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Map<String, String> changed(ClusterImage image, ConfigResource resource) {
    Map<String, String> changed = new TreeMap<>(image.configsOf(resource));
    changed.keySet().removeIf(name -> !isChangeable(name));
    return changed;
  }

  /** All values that a setting has, the one in effect first; none if it has not even a default. */
  public List<Value> values(NodeSettings.Setting setting, ClusterImage image) {
    List<Value> values = new ArrayList<>();
    String name = setting.name();
    add(values, name, Optional.ofNullable(changed(image, thisNode).get(name)), Source.THIS_NODE);
    add(values, name, Optional.ofNullable(changed(image, allNodes).get(name)), Source.ALL_NODES);
    if (setting.isGiven()) {
      add(values, name, setting.value(), Source.START);
    }
    add(values, name, defaultOf(setting, image), Source.DEFAULT);
    return values;
  }

  /** The settings that were given at the start but are overridden by later changes. */
  public List<Overridden> overridden(ClusterImage image) {
    List<Overridden> found = new ArrayList<>();
    for (String name : new TreeSet<>(CHANGEABLE)) {
      NodeSettings.Setting setting = atStart.setting(name).orElseThrow();
      if (setting.isGiven()) {
        Value now = values(setting, image).getFirst();
        String given = setting.value().orElse("");
        if (!now.value().equals(given)) {
          found.add(new Overridden(name, now.value(), given, now.source() == Source.ALL_NODES));
        }
      }
    }
    return found;
  }

  private static Optional<String> defaultOf(NodeSettings.Setting setting, ClusterImage image) {
    return setting.name().equals(SettingNames.REPLICATION_FACTOR)
        ? Optional.of(Integer.toString(ClusterDefaults.replicationFactor(image)))
        : setting.defaultValue();
  }

  private static void add(List<Value> values, String name, Optional<String> value, Source source) {
    value.ifPresent(found -> values.add(new Value(name, found, source)));
  }

  /**
   * All values of the node's settings that give a topic's setting its default, the strongest first.
   */
  public List<Value> valuesForTopic(String topicSetting, ClusterImage image) {
    List<Value> values = new ArrayList<>();
    for (String name : TopicSynonyms.of(topicSetting)) {
      atStart.setting(name).ifPresent(setting -> values.addAll(values(setting, image)));
    }
    return values;
  }

  /** The settings that the node was started with. */
  public NodeSettings atStart() {
    return atStart;
  }

  /** Where a value comes from, the strongest first. */
  public enum Source {
    /** Changed for this node while it ran. */
    THIS_NODE,
    /** Changed for all nodes while they ran. */
    ALL_NODES,
    /** Given when the node was started. */
    START,
    /** The built-in default. */
    DEFAULT
  }

  /**
   * A given setting that a later change overrides.
   *
   * @param isOfAllNodes whether that change is for all nodes, and not only for this one
   */
  public record Overridden(String name, String value, String atStart, boolean isOfAllNodes) {}

  /** One value of a setting. */
  public record Value(String name, String value, Source source) {}
}
