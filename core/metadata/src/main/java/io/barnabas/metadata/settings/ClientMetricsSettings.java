package io.barnabas.metadata.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ValidList;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/** The settings of a subscription to clients' metrics, under Kafka's names. */
public final class ClientMetricsSettings {
  /**
   * The default interval at which clients push their metrics, or ask again for subscriptions if
   * they have none.
   */
  public static final int DEFAULT_INTERVAL_MS = 300_000;

  private static final String INTERVAL = "interval.ms";
  private static final String MATCH = "match";
  private static final String METRICS = "metrics";
  private static final int MIN_INTERVAL_MS = 100;
  private static final int MAX_INTERVAL_MS = 3_600_000;

  private static final Set<String> MATCHED =
      Set.of(
          "client_instance_id",
          "client_id",
          "client_software_name",
          "client_software_version",
          "client_source_address",
          "client_source_port");

  private static final ConfigDef DEFINITIONS = define();

  private ClientMetricsSettings() {}

  /**
   * A subscription to the metrics of some clients.
   *
   * @param metrics the prefixes of the metrics' names; {@code *} stands for all
   * @param match a pattern for each client attribute that is tested; all must match
   */
  public record Subscription(List<String> metrics, int intervalMs, Map<String, Pattern> match) {}

  /** Parses a subscription from its settings, which must be {@linkplain #validate valid}. */
  public static Subscription read(Map<String, String> own) {
    Map<String, Object> values = DEFINITIONS.parse(own);
    Map<String, Pattern> match = new TreeMap<>();
    for (String text : strings(values.get(MATCH))) {
      String[] parts = text.split("=", 2);
      match.put(parts[0].trim(), Pattern.compile(parts[1].trim()));
    }
    int intervalMs = values.get(INTERVAL) instanceof Integer ms ? ms : DEFAULT_INTERVAL_MS;
    return new Subscription(strings(values.get(METRICS)), intervalMs, match);
  }

  private static List<String> strings(@Nullable Object value) {
    return value instanceof List<?> list ? list.stream().map(String::valueOf).toList() : List.of();
  }

  public static ConfigDef definitions() {
    return new ConfigDef(DEFINITIONS);
  }

  /**
   * Returns a client metrics setting's value in the canonical form in which it is stored and shown.
   */
  public static String canonicalValue(String name, String value) {
    return CanonicalValue.of(DEFINITIONS, name, value);
  }

  private static ConfigDef define() {
    return new ConfigDef()
        .define(
            INTERVAL,
            INT,
            DEFAULT_INTERVAL_MS,
            MEDIUM,
            "How often clients push their metrics, in milliseconds.")
        .define(
            MATCH,
            LIST,
            List.of(),
            ValidList.anyNonDuplicateValues(true, false),
            MEDIUM,
            "The clients that the subscription selects, as name=regular expression; all"
                + " of them must match.")
        .define(
            METRICS,
            LIST,
            List.of(),
            ValidList.anyNonDuplicateValues(true, false),
            MEDIUM,
            "The prefixes of the metrics' names; * stands for all.");
  }

  /**
   * Validates the settings of a client metrics subscription.
   *
   * @throws InvalidRequestException if a setting is unknown or the interval is out of bounds
   * @throws InvalidConfigurationException if another value is invalid
   */
  public static void validate(Map<String, String> own) {
    for (String name : new TreeMap<>(own).keySet()) {
      if (!DEFINITIONS.configKeys().containsKey(name)) {
        throw new InvalidRequestException("Unknown client metrics configuration: " + name);
      }
    }
    Map<String, Object> values;
    try {
      values = DEFINITIONS.parse(own);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(e.getMessage(), e);
    }
    if (values.get(INTERVAL) instanceof Integer ms
        && (ms < MIN_INTERVAL_MS || ms > MAX_INTERVAL_MS)) {
      throw new InvalidRequestException(
          "Invalid value %s for %s, interval must be between %s and %s (1 hour)"
              .formatted(ms, INTERVAL, MIN_INTERVAL_MS, MAX_INTERVAL_MS));
    }
    if (values.get(MATCH) instanceof List<?> patterns) {
      patterns.forEach(pattern -> checkPattern(String.valueOf(pattern)));
    }
  }

  private static void checkPattern(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length != 2 || !MATCHED.contains(parts[0].trim())) {
      throw illegal(text);
    }
    try {
      Pattern.compile(parts[1].trim());
    } catch (PatternSyntaxException e) {
      throw illegal(text);
    }
  }

  private static InvalidConfigurationException illegal(String pattern) {
    return new InvalidConfigurationException("Illegal client matching pattern: " + pattern);
  }
}
