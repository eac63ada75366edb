package io.barnabas.settings;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.SettingDescriptions.Description;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Combines the settings with which a node was started with the dynamic settings in the metadata
 * image, which take effect without a restart. Thread-safe.
 */
public final class LiveSettings {
  private final NodeSettings atStart;
  private final ConfigResource thisNode;
  private final ConfigResource allNodes = new ConfigResource(ConfigResource.Type.BROKER, "");

  /**
   * Caches the last result, because most metadata images have the same dynamic settings as their
   * predecessor.
   */
  private volatile Changed last;

  private record Changed(Map<String, String> changes, NodeSettings settings) {}

  /** Applies changes on top of the settings that the node was started with. */
  public LiveSettings(NodeSettings atStart) {
    this.atStart = atStart;
    last = new Changed(Map.of(), atStart);
    thisNode = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(atStart.nodeId()));
  }

  public Map<String, String> topicDefaults(ClusterImage image) {
    return asOf(image).topicDefaults();
  }

  /** All settings as of an image. Returns the same object until one of them changes. */
  public NodeSettings asOf(ClusterImage image) {
    Map<String, String> changes = new HashMap<>(image.configsOf(allNodes));
    changes.putAll(image.configsOf(thisNode));
    changes.keySet().retainAll(atStart.catalog().live());
    // This list may name other nodes' directories, which this node's validation would refuse.
    changes.remove(DataPaths.CORDONED.name());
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

  /**
   * Whether a data directory takes no new partitions. Unknown directories in the setting are
   * ignored.
   */
  public boolean isCordoned(Path directory, ClusterImage image) {
    String cordoned =
        Optional.ofNullable(image.configsOf(thisNode).get(DataPaths.CORDONED.name()))
            .or(() -> Optional.ofNullable(image.configsOf(allNodes).get(DataPaths.CORDONED.name())))
            .orElseGet(() -> String.join(",", atStart.get(DataPaths.CORDONED)));
    return DataPaths.isNamed(cordoned, directory);
  }

  private Map<String, String> changed(ClusterImage image, ConfigResource resource) {
    Map<String, String> changed = new TreeMap<>(image.configsOf(resource));
    changed.keySet().removeIf(name -> !atStart.catalog().isChangeable(name));
    return changed;
  }

  /**
   * Returns a setting's values from all sources, in order of precedence, so that the first is in
   * effect. Empty if it has neither a value nor a default.
   */
  public List<Value> values(Description setting, ClusterImage image) {
    List<Value> values = new ArrayList<>();
    String name = setting.name();
    add(values, name, Optional.ofNullable(changed(image, thisNode).get(name)), Source.THIS_NODE);
    add(values, name, Optional.ofNullable(changed(image, allNodes).get(name)), Source.ALL_NODES);
    if (setting.isGiven()) {
      // The description of a password omits its value, so an empty string stands in for it.
      boolean isSecret = setting.type() == ConfigDef.Type.PASSWORD;
      add(values, name, isSecret ? Optional.of("") : setting.value(), Source.START);
    }
    add(values, name, defaultOf(setting, image), Source.DEFAULT);
    return values;
  }

  /** The settings that were given at the start but are overridden by later changes. */
  public List<Overridden> overridden(ClusterImage image) {
    List<Overridden> found = new ArrayList<>();
    for (String name : atStart.catalog().live()) {
      Description setting = atStart.descriptions().find(name).orElseThrow();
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

  private static Optional<String> defaultOf(Description setting, ClusterImage image) {
    return setting.name().equals(NewTopicSettings.REPLICATION_FACTOR.name())
        ? Optional.of(
            Integer.toString(
                NewTopicSettings.defaultReplicas(NewTopicSettings.REPLICATION_FACTOR, image)))
        : setting.defaultValue();
  }

  private static void add(List<Value> values, String name, Optional<String> value, Source source) {
    value.ifPresent(found -> values.add(new Value(name, found, source)));
  }

  /**
   * Returns the values of all node settings that supply the default of a topic setting, in order of
   * precedence.
   */
  public List<Value> valuesForTopic(String topicSetting, ClusterImage image) {
    List<Value> values = new ArrayList<>();
    for (Setting<?> setting :
        atStart.catalog().byTopicSetting().getOrDefault(topicSetting, List.of())) {
      values.addAll(values(atStart.descriptions().of(setting), image));
    }
    return values;
  }

  public NodeSettings atStart() {
    return atStart;
  }

  /** The sources of a setting's value, in order of precedence. */
  public enum Source {
    /** A dynamic setting for this node. */
    THIS_NODE,
    /** A dynamic setting for all nodes of the cluster. */
    ALL_NODES,
    /** Given when the node was started. */
    START,
    /** The built-in default. */
    DEFAULT
  }

  /**
   * A setting that was given at startup, and that a dynamic setting overrides.
   *
   * @param isOfAllNodes whether the dynamic setting applies to all nodes, rather than only to this
   *     one
   */
  public record Overridden(String name, String value, String atStart, boolean isOfAllNodes) {}

  public record Value(String name, String value, Source source) {}
}
