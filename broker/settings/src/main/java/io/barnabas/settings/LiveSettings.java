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
 * A node's settings, with the changes made while it runs. The changes are in the cluster's image,
 * and take effect at once. Thread-safe.
 */
public final class LiveSettings {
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

  public Map<String, String> topicDefaults(ClusterImage image) {
    return asOf(image).topicDefaults();
  }

  /** All settings as of an image. Returns the same object until one of them changes. */
  public NodeSettings asOf(ClusterImage image) {
    Map<String, String> changes = new HashMap<>(image.configsOf(allNodes));
    changes.putAll(image.configsOf(thisNode));
    changes.keySet().retainAll(atStart.catalog().live());
    // The list may name directories of other nodes, which this node's check would refuse.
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

  /** All values that a setting has, the one in effect first; none if it has not even a default. */
  public List<Value> values(Description setting, ClusterImage image) {
    List<Value> values = new ArrayList<>();
    String name = setting.name();
    add(values, name, Optional.ofNullable(changed(image, thisNode).get(name)), Source.THIS_NODE);
    add(values, name, Optional.ofNullable(changed(image, allNodes).get(name)), Source.ALL_NODES);
    if (setting.isGiven()) {
      // A password's description has no value.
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
   * All values of the node's settings that give a topic's setting its default, the strongest first.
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

  public record Value(String name, String value, Source source) {}
}
