package io.barnabas.plugins;

import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;

/**
 * Builds the maps with which Kafka configures its plug-ins. Each is a new one, because plug-ins
 * write into them.
 */
record PluginConfigs(NodeSettings settings) {
  /** Returns the given settings as text, as authorizers and policies get them. */
  Map<String, Object> originals() {
    Map<String, Object> all = new HashMap<>(settings.originals());
    // Kafka's files always have these, and plug-ins rely on that.
    all.putIfAbsent("node.id", Integer.toString(settings.nodeId()));
    all.putIfAbsent("broker.id", Integer.toString(settings.nodeId()));
    all.putIfAbsent(
        "process.roles",
        settings.cluster().isBroker()
            ? settings.cluster().isController() ? "broker,controller" : "broker"
            : "controller");
    return all;
  }

  /**
   * Returns the settings as the plug-ins of a listener get them: parsed, with their defaults, and
   * with the listener's own values in place of the general ones. Must run in a call of the plug-in,
   * because it loads the classes that the listener's settings name.
   */
  Map<String, Object> ofListener(String listener) {
    String prefix = new ListenerName(listener).configPrefix();
    Map<String, Object> given = originals();
    // The placeholders are resolved already.
    given.remove("config.providers");
    // The node accepts a listener's name in capitals, and Kafka's library does not.
    settings
        .originals()
        .forEach((name, value) -> {
          if (name.toLowerCase(Locale.ROOT).startsWith(prefix)) {
            given.putIfAbsent(name.toLowerCase(Locale.ROOT), value);
          }
        });
    given.keySet().removeIf(this::namesUnusedClass);
    Map<String, Object> configs =
        new AbstractConfig(definitions(), given, false).valuesWithPrefixOverride(prefix);
    Map<String, Object> all = new HashMap<>(given);
    given.forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        all.put(name.substring(prefix.length()), value);
      }
    });
    all.putAll(configs);
    return all;
  }

  /**
   * Returns whether a setting names a class that the node does not run, and that may be missing.
   */
  private boolean namesUnusedClass(String name) {
    return BrokerSecurityConfigs.CONFIG_DEF.configKeys().values().stream()
            .anyMatch(key -> key.type == ConfigDef.Type.CLASS && name.endsWith(key.name))
        && settings.part(PluginSettings.class).classes().stream()
            .noneMatch(named -> named.setting().equals(name))
        && !name.endsWith("sasl.oauthbearer.jwt.retriever.class");
  }

  /**
   * Returns Kafka's definitions of the security settings, and the node's of the others, without
   * their checks.
   */
  private ConfigDef definitions() {
    ConfigDef all = new ConfigDef();
    Map<String, ConfigDef.ConfigKey> keys =
        new HashMap<>(settings.catalog().definitions().configKeys());
    keys.putAll(BrokerSecurityConfigs.CONFIG_DEF.configKeys());
    keys.values()
        .forEach(
            key -> all.define(key.name, key.type, key.defaultValue, ConfigDef.Importance.LOW, ""));
    return all;
  }
}
