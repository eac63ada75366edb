package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The broker settings of Apache Kafka that Barnabas does not implement. They are known because
 * tools look for them and operators' files contain them. Most only tune Kafka, so any valid value
 * is accepted. Some enable a feature that Barnabas lacks, so only their default is accepted.
 */
public final class KafkaOnly {
  private static final String NONE = "-";
  private static final String EMPTY = "\"\"";
  private static final String UNBOUNDED = "*";

  private final Map<String, Setting<?>> settings = new HashMap<>();
  private final Map<String, Section> sections = new HashMap<>();
  private final Declarations declarations;

  /**
   * A group of Kafka-only settings that are treated alike.
   *
   * @param isReliedOn whether they enable a feature that Barnabas lacks, so that only their
   *     defaults are accepted
   * @param sentence the remark for the operator
   * @param rows a table with one line for each setting
   */
  public record Section(boolean isReliedOn, String sentence, String rows) {}

  /**
   * Parses the table of Kafka-only settings, and skips the names that a Barnabas feature has
   * declared.
   */
  KafkaOnly(Set<String> declared) {
    Declarations.Builder declare = new Declarations.Builder();
    for (Section section : KafkaSettingsTable.SECTIONS) {
      section
          .rows()
          .lines()
          .map(row -> row.trim().split("\\s+", -1))
          .filter(row -> !declared.contains(row[0]))
          .forEach(row -> declare(declare, section, row));
    }
    declarations = declare.build();
  }

  private void declare(Declarations.Builder declare, Section section, String... row) {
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
    Setting.Builder<Optional<Object>> setting =
        declare.of(name, type, value, validator, parsed -> parsed);
    if (marks.contains("hidden")) {
      setting.internal();
    }
    if (marks.contains("live")) {
      setting.live();
    }
    if (isClass) {
      setting.namesClass();
    }
    settings.put(name, setting.doc(LOW, section.sentence()));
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
          if (!text.isBlank() && !text.equals(neutral)) {
            throw new ConfigException(name + ": " + sentence);
          }
        },
        () -> "[" + neutral + "]");
  }

  /** Returns the declarations of all Kafka-only settings, in the order of their sections. */
  Declarations declarations() {
    return declarations;
  }

  Optional<Setting<?>> find(String name) {
    return Optional.ofNullable(settings.get(name));
  }

  /** Returns the section of a Kafka-only setting, or empty if the name is not one. */
  Optional<Section> section(String name) {
    return Optional.ofNullable(sections.get(name));
  }

  /** The names in each section, without Kafka's internal settings. */
  public Map<Section, List<String>> namesBySection() {
    return declarations().settings().stream()
        .filter(setting -> !setting.key().internalConfig)
        .map(Setting::name)
        .collect(
            Collectors.groupingBy(
                name -> section(name).orElseThrow(), LinkedHashMap::new, Collectors.toList()));
  }
}
