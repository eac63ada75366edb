package io.barnabas.plugins;

import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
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
record PluginConfigs(NodeSettings settings, PluginPath path) {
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
   * with the listener's own values in place of the general ones.
   */
  Map<String, Object> ofListener(String listener) throws SettingsException {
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
        new AbstractConfig(definitions(), withClasses(given), false)
            .valuesWithPrefixOverride(prefix);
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
   * Replaces the names of classes with the classes. Kafka's parser would look for all of them in
   * one class loader, but they may belong to different plug-ins.
   */
  private Map<String, Object> withClasses(Map<String, Object> given) throws SettingsException {
    Map<String, Object> all = new HashMap<>(given);
    for (Map.Entry<String, Object> setting : given.entrySet()) {
      String className = setting.getValue().toString().trim();
      if (namesClass(setting.getKey())
          && (path.nodeHas(className) || !path.ownersOf(className).isEmpty())) {
        all.put(
            setting.getKey(),
            path.find(new NamedClass(setting.getKey(), className, Object.class.getName())));
      }
    }
    return all;
  }

  private static boolean namesClass(String name) {
    return BrokerSecurityConfigs.CONFIG_DEF.configKeys().values().stream()
        .anyMatch(key -> key.type == ConfigDef.Type.CLASS && name.endsWith(key.name));
  }

  /**
   * Returns whether a setting names a class that the node does not run, and that may be missing.
   */
  private boolean namesUnusedClass(String name) {
    return namesClass(name)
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
