package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.units.Sizes;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings of a topic, a group, a node or the cluster.
 *
 * @param owner the resource in the middle of a sentence, such as "node 1"
 */
record ResourceSettings(ConfigResource resource, String owner) {
  static ResourceSettings ofTopic(String name) {
    return new ResourceSettings(new ConfigResource(ConfigResource.Type.TOPIC, name), name);
  }

  static ResourceSettings ofGroup(String name) {
    return new ResourceSettings(
        new ConfigResource(ConfigResource.Type.GROUP, name), "the group " + name);
  }

  /** The values for all nodes. */
  static ResourceSettings ofCluster() {
    return new ResourceSettings(new ConfigResource(ConfigResource.Type.BROKER, ""), "the cluster");
  }

  /**
   * The settings or the loggers of one node.
   *
   * @throws AdminException if the node does not run. Kafka's client would wait for it
   */
  static ResourceSettings ofNode(Admin admin, ConfigResource.Type type, int id) {
    Brokers.requireRunning(admin, id);
    return new ResourceSettings(new ConfigResource(type, Integer.toString(id)), "node " + id);
  }

  /**
   * Converts settings to the form that nodes take. People may write 7d where nodes want
   * milliseconds, and 10MiB where they want bytes.
   */
  static Map<String, String> asWanted(Map<String, String> written) {
    Map<String, String> settings = new LinkedHashMap<>(written);
    settings.replaceAll(ResourceSettings::asWanted);
    return settings;
  }

  private static String asWanted(String name, String value) {
    if (name.endsWith(".ms")) {
      return Times.duration(value).map(time -> "" + time.toMillis()).orElse(value);
    }
    OptionalLong bytes =
        name.matches(".*[.](bytes([.].*)?|size|rate)") ? Sizes.parse(value) : OptionalLong.empty();
    return bytes.isPresent() ? Long.toString(bytes.getAsLong()) : value;
  }

  /** Remarks on a retention of less than ten seconds that was written without a unit. */
  static void remarkOnRetention(Map<String, String> written, Output out) {
    for (String name : List.of("retention.ms", "log.retention.ms")) {
      String value = written.getOrDefault(name, "");
      if (value.matches("[1-9][0-9]{0,3}")) {
        String remark =
            "Records are deleted once they are %s milliseconds old. For days, write %s=%sd."
                .formatted(value, name, value);
        if (out.isJson()) {
          Warning.print(out, remark);
        } else {
          out.line(remark);
        }
      }
    }
  }

  /** All settings, by name. */
  Map<String, ConfigEntry> entries(Admin admin) {
    Map<String, ConfigEntry> entries = new TreeMap<>();
    Objects.requireNonNull(
            Cluster.await(admin.describeConfigs(List.of(resource)).all()).get(resource))
        .entries()
        .forEach(entry -> entries.put(entry.name(), entry));
    return entries;
  }

  /** The values that the resource has of its own, by name. */
  Map<String, String> own(Admin admin) {
    Map<String, String> own = new TreeMap<>();
    for (ConfigEntry entry : entries(admin).values()) {
      if (isOwn(entry)) {
        own.put(entry.name(), value(entry));
      }
    }
    return own;
  }

  private boolean isOwn(ConfigEntry entry) {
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
  void alter(Admin admin, Map<String, String> set, Collection<String> unset) {
    List<AlterConfigOp> changes = new ArrayList<>();
    asWanted(set)
        .forEach(
            (name, value) ->
                changes.add(
                    new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    for (String name : unset) {
      changes.add(new AlterConfigOp(new ConfigEntry(name, ""), AlterConfigOp.OpType.DELETE));
    }
    Cluster.await(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
  }

  /** Sets values, and prints their names. A value may be a password. */
  void set(Admin admin, Map<String, String> values, Output out) {
    alter(admin, values, List.of());
    confirm(out, "set", "Set %s for %s.", values.keySet());
    remarkOnRetention(values, out);
  }

  /** Removes values, and prints their names. */
  void unset(Admin admin, List<String> names, Output out) {
    alter(admin, Map.of(), names);
    confirm(out, "unset", "Removed %s from %s.", names);
  }

  private void confirm(Output out, String field, String sentence, Collection<String> names) {
    if (out.isJson()) {
      out.json(Map.of(field, names));
    } else {
      out.line(sentence.formatted(String.join(", ", names), owner));
    }
  }

  /**
   * Prints settings with their values and origins.
   *
   * @param wanted the names; empty for all
   */
  void print(Admin admin, List<String> wanted, boolean onlyOwn, Output out) {
    Map<String, ConfigEntry> all = entries(admin);
    for (String name : wanted) {
      if (!all.containsKey(name)) {
        throw new AdminException(missing(name));
      }
    }
    List<ConfigEntry> entries =
        all.values().stream()
            .filter(entry -> !onlyOwn || isOwn(entry))
            .filter(entry -> wanted.isEmpty() || wanted.contains(entry.name()))
            .toList();
    if (out.isJson()) {
      out.json(entries.stream().map(this::json).toList());
      return;
    }
    Table table = new Table("SETTING", "VALUE", "FROM");
    entries.forEach(entry -> table.add(entry.name(), value(entry), from(entry)));
    out.line(table);
  }

  private String missing(String name) {
    if (resource.isDefault()) {
      return "The cluster has no value for %s. With --node you see a node's.".formatted(name);
    }
    return switch (resource.type()) {
      case TOPIC -> "Topics have no setting " + name + ".";
      case GROUP -> "Groups have no setting " + name + ".";
      default -> "Nodes have no setting " + name + ".";
    };
  }

  private Map<String, Object> json(ConfigEntry entry) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("setting", entry.name());
    json.put("value", value(entry));
    json.put("from", from(entry));
    return json;
  }

  private static String value(ConfigEntry entry) {
    return entry.isSensitive() ? "(hidden)" : String.valueOf(entry.value());
  }

  private String from(ConfigEntry entry) {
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
