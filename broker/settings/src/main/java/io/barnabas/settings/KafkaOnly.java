package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The settings that Apache Kafka's brokers have and a node lacks. Programs look for them, and
 * operators have them in their files. Most only tune Kafka, so any value is accepted. Some switch
 * on a feature that Barnabas lacks, so only the value that leaves it off is accepted.
 */
final class KafkaOnly {
  private static final String NONE = "-";
  private static final String EMPTY = "\"\"";
  private static final String UNBOUNDED = "*";

  /** The class to which Kafka's default leaves signed tokens. A node checks them in its way. */
  private static final String OWN_VALIDATOR =
      "org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator";

  /** Loads the settings on first use. That takes a moment, and most starts do not need them. */
  private static final class Loaded {
    static final KafkaOnly ALL = new KafkaOnly();
  }

  private final ConfigDef definitions = new ConfigDef();
  private final Map<String, KafkaRows.Section> sections = new HashMap<>();
  private final Set<String> live = new HashSet<>();

  /** The settings whose values name classes. The node does not load those classes. */
  private final Set<String> classes = new HashSet<>();

  private KafkaOnly() {
    for (KafkaRows.Section section : KafkaRows.sections()) {
      section.rows().lines().forEach(row -> define(section, row.trim().split("\\s+", -1)));
    }
  }

  static KafkaOnly settings() {
    return Loaded.ALL;
  }

  private void define(KafkaRows.Section section, String... row) {
    String name = row[0];
    boolean isClass = row[1].equals(ConfigDef.Type.CLASS.name());
    ConfigDef.Type type = isClass ? ConfigDef.Type.STRING : ConfigDef.Type.valueOf(row[1]);
    @Nullable String value =
        switch (row[2]) {
          case NONE -> null;
          case EMPTY -> "";
          default -> row[2];
        };
    List<String> marks = List.of(row).subList(4, row.length);
    ConfigDef.Validator validator =
        section.isReliedOn() ? onlyDefault(type, value, section.sentence()) : bounds(row[3]);
    if (marks.contains("hidden")) {
      definitions.defineInternal(name, type, value, validator, LOW, section.sentence());
    } else {
      definitions.define(name, type, value, validator, LOW, section.sentence());
    }
    if (marks.contains("live")) {
      live.add(name);
    }
    if (isClass) {
      classes.add(name);
    }
    sections.put(name, section);
  }

  private static ConfigDef.Validator bounds(String text) {
    if (text.equals(UNBOUNDED)) {
      return LambdaValidator.with((name, value) -> {}, () -> "");
    }
    String[] ends = text.split("\\.\\.", -1);
    double least = Double.parseDouble(ends[0]);
    double most = ends[1].isEmpty() ? Double.MAX_VALUE : Double.parseDouble(ends[1]);
    return LambdaValidator.with(
        (name, value) -> {
          if (value instanceof Number number
              && !(number.doubleValue() >= least && number.doubleValue() <= most)) {
            throw new ConfigException(name, value, "Value must be in " + text);
          }
        },
        () -> text);
  }

  private static ConfigDef.Validator onlyDefault(
      ConfigDef.Type type, @Nullable String neutral, String sentence) {
    return LambdaValidator.with(
        (name, value) -> {
          String text =
              value instanceof Password password
                  ? password.value()
                  : value == null ? "" : String.valueOf(ConfigDef.convertToString(value, type));
          if (!text.isBlank() && !text.equals(neutral) && !text.equals(OWN_VALIDATOR)) {
            throw new ConfigException(name + ": " + sentence);
          }
        },
        () -> "[" + neutral + "]");
  }

  /** Names, types, defaults and bounds. Callers must not add to them. */
  ConfigDef definitions() {
    return definitions;
  }

  /** The definition of one setting. */
  ConfigDef.ConfigKey definition(String name) {
    ConfigDef.ConfigKey key = definitions.configKeys().get(name);
    if (key == null) {
      throw new IllegalArgumentException("No setting of Apache Kafka alone: " + name);
    }
    return key;
  }

  /** Whether a setting can be changed while a broker runs. */
  boolean isLive(String name) {
    return live.contains(name);
  }

  /** The type as Kafka tells it. */
  ConfigDef.Type type(ConfigDef.ConfigKey key) {
    return classes.contains(key.name) ? ConfigDef.Type.CLASS : key.type;
  }

  /** The section of a setting; empty if it is not one of these settings. */
  Optional<KafkaRows.Section> section(String name) {
    return Optional.ofNullable(sections.get(name));
  }
}
