package io.barnabas.console;

import io.barnabas.metadata.settings.GroupSettings;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.settings.KafkaOnly;
import io.barnabas.settings.SettingCatalog;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/** Writes the reference of a node's settings from their declarations. */
final class SettingsDocs {
  private static final String HEAD =
      """
      # Settings

      This page lists the settings of nodes, topics and groups, with their defaults. A setting that
      Apache Kafka also has goes by Kafka's name. The type and the allowed values of each setting
      follow its meaning, in italics.

      A node reads its settings from a properties file: `./barnabas start --config FILE`. You can
      also give single settings on the command line with `-o name=value`. A value on the command
      line overrides the value in the file.

      A node refuses to start if a setting has an invalid value. The error message names each
      invalid setting and its line in the file. Unknown setting names do not prevent the start: the
      node logs one warning for them.

      To check a file without starting a node, run `./barnabas config check FILE`. The command shows
      the effect of each line, and also reads the `server.properties` of an Apache Kafka broker.
      Unlike a starting node, the command fails if the file has an unknown setting name.

      <!-- SettingsDocsTest writes this page. Its text is in SettingsDocs. -->

      ## Of a node

      The column "update mode" says how you can change a node's setting, in Kafka's terms:

      - You can change a `cluster-wide` setting while the nodes run, for one node or for all nodes,
        with `./barnabas cluster config set`. The new value overrides the value in the node's file.
      - A node reads a `read-only` setting only when it starts. To change such a setting, edit the
        node's file and restart the node.

      """;
  private static final String TOPICS =
      """

      ## Of a topic

      Each topic can have its own value for the settings below. Give the value when you create the
      topic, with `./barnabas topics create TOPIC --config name=value`, or change it later with
      `./barnabas topics config set TOPIC name=value`.

      A topic that has no value of its own uses the matching setting of the node. For example, a
      topic without `retention.ms` uses the node's `log.retention.ms`. If the node has no value
      either, the default in the table applies.

      """;
  private static final String GROUPS =
      """

      ## Of a group

      Each group can have its own value for the settings below. Set the value with
      `./barnabas groups config set GROUP name=value`. You can do that before the group exists.

      A group that has no value of its own uses the node's setting whose name is `group.` followed
      by the name in the table. For example, a group without `share.session.timeout.ms` uses the
      node's `group.share.session.timeout.ms`. If the node has no such setting, the default in the
      table applies.

      Some settings of the node limit the values that a group may have. For example,
      `group.share.min.session.timeout.ms` is the lowest `share.session.timeout.ms` that you can
      give to a group.

      """;

  private static final String KAFKAS =
      """

      ## Of Apache Kafka alone

      """;
  private static final String RELIED_ON =
      """
      The settings in the following table turn on features of Apache Kafka that Barnabas does not
      have. A node accepts such a setting only with Kafka's default value, and refuses any other
      value, so that you do not rely on a feature that is missing.

      | settings | reason |
      | --- | --- |
      """;
  private static final String NODE_COLUMNS =
      """
      | setting | default | update mode | meaning |
      | --- | --- | --- | --- |
      """;
  private static final String RESOURCE_COLUMNS =
      """
      | setting | default | meaning |
      | --- | --- | --- |
      """;

  private SettingsDocs() {}

  /** All settings with meaning, default and bounds, as Markdown, the important ones first. */
  static String reference(SettingCatalog catalog) {
    return HEAD
        + table(
            NODE_COLUMNS,
            catalog.definitions(),
            key -> catalog.isChangeable(key.name) ? "cluster-wide | " : "read-only | ")
        + TOPICS
        + table(RESOURCE_COLUMNS, TopicSettings.definitions(), key -> "")
        + GROUPS
        + table(RESOURCE_COLUMNS, GroupSettings.definitions(), key -> "")
        + ofKafkaAlone(catalog.kafkaOnly());
  }

  private static String ofKafkaAlone(KafkaOnly others) {
    StringBuilder tuning =
        new StringBuilder(
            "A node accepts the following settings of Apache Kafka, so that you can reuse a Kafka"
                + " broker's file. These settings have no effect in Barnabas: ");
    StringBuilder reliedOn = new StringBuilder(RELIED_ON);
    others
        .namesBySection()
        .forEach((section, names) -> {
          String some = "`" + String.join("`, `", names) + "`";
          if (section.isReliedOn()) {
            reliedOn.append("| %s | %s |\n".formatted(some, section.sentence()));
          } else {
            tuning.append(some);
          }
        });
    return KAFKAS + tuning + ".\n\n" + reliedOn;
  }

  private static String table(
      String columns, ConfigDef definitions, Function<ConfigKey, String> more) {
    List<ConfigKey> keys =
        definitions.configKeys().values().stream()
            .sorted(
                Comparator.comparing((ConfigKey key) -> key.importance)
                    .thenComparing(key -> key.name))
            .toList();
    StringBuilder table = new StringBuilder(columns);
    for (ConfigKey key : keys) {
      table.append(
          "| `%s` | %s | %s%s %s |\n"
              .formatted(key.name, value(key), more.apply(key), meaning(key), type(key)));
    }
    return table.toString();
  }

  private static String value(ConfigKey key) {
    if (!key.hasDefault()) {
      return "must be given";
    }
    String text = ConfigDef.convertToString(key.defaultValue, key.type);
    return text == null || text.isEmpty() ? "" : "`" + text + "`";
  }

  private static String meaning(ConfigKey key) {
    return escaped(String.valueOf(key.documentation));
  }

  private static String type(ConfigKey key) {
    String type = key.type.toString().toLowerCase(Locale.ROOT);
    return key.validator == null
        ? "*%s*".formatted(type)
        : "*%s, %s*".formatted(type, escaped(key.validator.toString()));
  }

  private static String escaped(String text) {
    return text.replace("|", "\\|");
  }
}
