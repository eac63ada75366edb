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

      The settings of a node, under Kafka's names. They are given in a properties file, with
      `./barnabas start --config FILE`, or one by one, with `-o name=value`, which goes before
      the file. A node does not start with an invalid value, and names all of them with their
      lines. Unknown names get one warning. `./barnabas config check FILE` shows the effect of each
      line of a file, such as Apache Kafka's `server.properties`, and fails for unknown names, too.

      This page is written from the code: `mvn -q test -pl apps/console -am -Dtest=SettingsDocsTest
      -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.rewrite=true`.

      ## Of a node

      The update mode is Kafka's: `cluster-wide` settings can be changed while nodes run, for one of
      them or for all, with `./barnabas cluster config set`. Such a change overrides
      the file. `read-only` settings are taken from the file, at the next start.

      """;
  private static final String TOPICS =
      """

      ## Of a topic

      Each topic may have its own: `./barnabas topics create TOPIC --config name=value` and
      `./barnabas topics config set TOPIC name=value`. A topic without a value of its own uses the
      node's matching setting, or else the default below.

      """;
  private static final String GROUPS =
      """

      ## Of a group

      Each group may have its own, even before it exists: `./barnabas groups config set \
      GROUP name=value`. A group without a value of its
      own uses the node's setting of the same name after `group.`, or else the default \
      below. Node settings such as
      `group.share.min.session.timeout.ms` narrow the ranges.

      """;

  private static final String KAFKAS =
      """

      ## Of Apache Kafka alone

      """;
  private static final String RELIED_ON =
      """
      The following settings switch on features that Barnabas lacks. A node accepts only Kafka's
      default value, and refuses any other.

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
        new StringBuilder("A node takes these settings, and they change nothing: ");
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
