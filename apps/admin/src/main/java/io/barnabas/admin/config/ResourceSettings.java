package io.barnabas.admin.config;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.units.SettingUnits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads and changes the dynamic settings of a topic, a group, a node or the cluster.
 *
 * @param owner how messages name the resource, such as "node 1"
 */
public record ResourceSettings(ConfigResource resource, String owner) {
  /** A setting with its value and the value's origin. A sensitive value is hidden. */
  public record Setting(String setting, String value, String from) {}

  public static ResourceSettings ofTopic(String name) {
    return new ResourceSettings(new ConfigResource(ConfigResource.Type.TOPIC, name), name);
  }

  public static ResourceSettings ofGroup(String name) {
    return new ResourceSettings(
        new ConfigResource(ConfigResource.Type.GROUP, name), "the group " + name);
  }

  public static ResourceSettings ofCluster() {
    return new ResourceSettings(new ConfigResource(ConfigResource.Type.BROKER, ""), "the cluster");
  }

  /**
   * Returns access to the settings or the log levels of one node.
   *
   * @throws AdminException if the node is not running, because Kafka's client would wait for it
   */
  public static ResourceSettings ofNode(Admin admin, ConfigResource.Type type, int id) {
    Brokers.requireRunning(admin, id);
    return new ResourceSettings(new ConfigResource(type, Integer.toString(id)), "node " + id);
  }

  /**
   * Converts values with units to the plain numbers that nodes accept: 7d to milliseconds, and
   * 10MiB to bytes.
   *
   * @throws io.barnabas.admin.InvalidArgumentException if a unit is ambiguous or unknown
   */
  public static Map<String, String> convertUnits(Map<String, String> written) {
    Map<String, String> settings = new LinkedHashMap<>(written);
    settings.replaceAll(SettingUnits::parse);
    return settings;
  }

  /** Warnings about a retention of less than ten seconds that was written without a unit. */
  public static List<String> retentionWarnings(Map<String, String> written) {
    return Stream.of("retention.ms", "log.retention.ms")
        .filter(name -> written.getOrDefault(name, "").matches("[1-9][0-9]{0,3}"))
        .map(name ->
            "Records are deleted once they are %s milliseconds old. For days, write %s=%sd."
                .formatted(written.get(name), name, written.get(name)))
        .toList();
  }

  /** All settings, by name. */
  Map<String, ConfigEntry> entries(Admin admin) {
    return entries(admin, new DescribeConfigsOptions());
  }

  Map<String, ConfigEntry> entries(Admin admin, DescribeConfigsOptions options) {
    Map<String, ConfigEntry> entries = new TreeMap<>();
    Blocking.await(admin.describeConfigs(List.of(resource), options).values(), resource)
        .entries()
        .forEach(entry -> entries.put(entry.name(), entry));
    return entries;
  }

  /**
   * Returns the settings that are set dynamically on this resource itself rather than inherited, by
   * name.
   */
  public Map<String, String> ownValues(Admin admin) {
    Map<String, String> own = new TreeMap<>();
    for (ConfigEntry entry : entries(admin).values()) {
      if (isOwn(entry)) {
        own.put(entry.name(), value(entry));
      }
    }
    return own;
  }

  boolean isOwn(ConfigEntry entry) {
    return switch (entry.source()) {
      case DYNAMIC_TOPIC_CONFIG,
          DYNAMIC_GROUP_CONFIG,
          DYNAMIC_CLIENT_METRICS_CONFIG,
          DYNAMIC_BROKER_LOGGER_CONFIG ->
          true;
      case DYNAMIC_BROKER_CONFIG -> resource.type() == ConfigResource.Type.BROKER;
      case DYNAMIC_DEFAULT_BROKER_CONFIG -> resource.isDefault();
      case STATIC_BROKER_CONFIG, DEFAULT_CONFIG, UNKNOWN -> false;
    };
  }

  /** Sets some values and removes others, all or nothing. */
  public void alter(Admin admin, Map<String, String> set, Collection<String> unset) {
    alter(admin, set, unset, new AlterConfigsOptions());
  }

  /**
   * Has the cluster validate a change of settings without applying it, and throws if it is invalid.
   */
  public void validate(Admin admin, Map<String, String> set, Collection<String> unset) {
    alter(admin, set, unset, new AlterConfigsOptions().validateOnly(true));
  }

  private void alter(
      Admin admin, Map<String, String> set, Collection<String> unset, AlterConfigsOptions options) {
    Blocking.await(
        admin.incrementalAlterConfigs(Map.of(resource, operations(set, unset)), options).all());
  }

  /**
   * The operations of a request that sets some values, which may have units, and removes others.
   */
  public static List<AlterConfigOp> operations(Map<String, String> set, Collection<String> unset) {
    List<AlterConfigOp> changes = new ArrayList<>();
    convertUnits(set)
        .forEach((name, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    for (String name : unset) {
      changes.add(new AlterConfigOp(new ConfigEntry(name, ""), AlterConfigOp.OpType.DELETE));
    }
    return changes;
  }

  /**
   * The settings with their values and origins.
   *
   * @param wanted the names; empty for all
   */
  public List<Setting> describe(Admin admin, List<String> wanted, boolean onlyOwn) {
    return describe(admin, wanted, onlyOwn, Map.of());
  }

  /**
   * Returns the settings with their values and origins, including settings that the node does not
   * list while they are unset.
   *
   * @param unlistedDefaults the defaults of those settings, by name
   */
  public List<Setting> describe(
      Admin admin, List<String> wanted, boolean onlyOwn, Map<String, String> unlistedDefaults) {
    Map<String, ConfigEntry> all = entries(admin);
    unlistedDefaults.forEach((name, value) ->
        all.putIfAbsent(
            name,
            new ConfigEntry(
                name,
                value,
                ConfigEntry.ConfigSource.DEFAULT_CONFIG,
                false,
                false,
                List.of(),
                ConfigEntry.ConfigType.UNKNOWN,
                null)));
    for (String name : wanted) {
      if (!all.containsKey(name)) {
        throw new AdminException(unknownSettingMessage(name));
      }
    }
    return all.values().stream()
        .filter(entry -> !onlyOwn || isOwn(entry))
        .filter(entry -> wanted.isEmpty() || wanted.contains(entry.name()))
        .map(entry -> new Setting(entry.name(), value(entry), originOf(entry)))
        .toList();
  }

  private String unknownSettingMessage(String name) {
    if (resource.isDefault()) {
      return "The cluster has no value for %s. With --node you see a node's.".formatted(name);
    }
    return switch (resource.type()) {
      case TOPIC -> "Topics have no setting " + name + ".";
      case GROUP -> "Groups have no setting " + name + ".";
      default -> "Nodes have no setting " + name + ".";
    };
  }

  private static String value(ConfigEntry entry) {
    return entry.isSensitive() ? "(hidden)" : String.valueOf(entry.value());
  }

  String originOf(ConfigEntry entry) {
    return switch (entry.source()) {
      case DYNAMIC_TOPIC_CONFIG -> "topic";
      case DYNAMIC_GROUP_CONFIG -> "group";
      case DYNAMIC_BROKER_CONFIG, DYNAMIC_BROKER_LOGGER_CONFIG -> "node";
      case STATIC_BROKER_CONFIG -> resource.type() == ConfigResource.Type.BROKER ? "file" : "node";
      case DYNAMIC_DEFAULT_BROKER_CONFIG -> "cluster";
      case DEFAULT_CONFIG -> "default";
      case DYNAMIC_CLIENT_METRICS_CONFIG, UNKNOWN -> "unknown";
    };
  }
}
