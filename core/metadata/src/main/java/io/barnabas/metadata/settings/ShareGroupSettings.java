package io.barnabas.metadata.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;
import static org.apache.kafka.common.config.ConfigDef.ValidString.in;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;

/** The names and definitions of those {@link GroupSettings} that share groups use. */
public final class ShareGroupSettings {
  public static final String SESSION_MS = "share.session.timeout.ms";
  public static final String HEARTBEAT_MS = "share.heartbeat.interval.ms";
  public static final String LOCK_MS = "share.record.lock.duration.ms";
  public static final String DELIVERY_LIMIT = "share.delivery.count.limit";
  public static final String MAX_LOCKS = "share.partition.max.record.locks";
  public static final String OFFSET_RESET = "share.auto.offset.reset";
  public static final String ISOLATION = "share.isolation.level";
  public static final String RENEW = "share.renew.acknowledge.enable";
  public static final String BACKOFF_MODE = "share.release.backoff.mode";
  public static final String BACKOFF_MS = "share.release.backoff.ms";
  public static final String MAX_BACKOFF_MS = "share.release.backoff.max.ms";
  public static final String DELAY_MS = "share.delivery.delay.ms";
  public static final String TTL_MS = "share.record.ttl.ms";
  public static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
  public static final String COPY_RECORD = "errors.deadletterqueue.copy.record.enable";

  /**
   * The name of the setting by which a topic accepts dead letters. Unlike the other settings in
   * this class, it belongs to topics.
   */
  public static final String TOPIC_OPT_IN = "errors.deadletterqueue.group.enable";

  public static final int DEFAULT_BACKOFF_MS = 2_000;

  private static final String BY_DURATION = "by_duration:";
  private static final long MAX_AGE_MS = Duration.ofDays(3_650).toMillis();

  /**
   * The group settings that need the feature level of share groups. Controllers of earlier releases
   * refuse every change of a group that has one of them.
   */
  private static final List<String> NEWER =
      List.of(BACKOFF_MODE, BACKOFF_MS, MAX_BACKOFF_MS, DELAY_MS, TTL_MS);

  private ShareGroupSettings() {}

  /**
   * Refuses settings of a topic or group that need share groups, if the cluster's feature level is
   * too low for them.
   *
   * @throws InvalidConfigurationException if the cluster may have nodes without share groups
   */
  public static void checkLevel(ClusterImage image, Map<String, String> settings) {
    Optional<String> newer =
        takesDeadLetters(settings)
            ? Optional.of(TOPIC_OPT_IN)
            : NEWER.stream().filter(settings::containsKey).findFirst();
    if (newer.isPresent() && Features.release(image) < ReleaseLevels.SHARE_GROUPS) {
      throw new InvalidConfigurationException(
          "The setting %s needs level %s of %s."
              .formatted(newer.get(), ReleaseLevels.SHARE_GROUPS, Features.RELEASE));
    }
  }

  /**
   * Refuses a new dead letter topic whose name is invalid. A stored name is not checked, so that
   * the group's other settings can still be changed.
   *
   * @throws InvalidConfigurationException if no topic can have the name
   */
  public static void checkChange(Map<String, String> before, Map<String, String> after) {
    String topic = deadLetterTopic(after);
    if (!topic.isEmpty() && !topic.equals(deadLetterTopic(before)) && !Topic.isValid(topic)) {
      throw new InvalidConfigurationException(
          "%s must have up to 249 ASCII letters, digits, '.', '_' and '-'."
              .formatted(DEAD_LETTER_TOPIC));
    }
  }

  /**
   * Returns the name of the dead letter topic in a group's own settings, or an empty string if the
   * group has none.
   */
  public static String deadLetterTopic(Map<String, String> own) {
    return own.getOrDefault(DEAD_LETTER_TOPIC, "").trim();
  }

  /** Whether a topic with these settings has opted in to dead letters. */
  public static boolean takesDeadLetters(Map<String, String> own) {
    return Boolean.parseBoolean(own.getOrDefault(TOPIC_OPT_IN, "").trim());
  }

  static void defineForTopics(ConfigDef d) {
    d.define(
        TOPIC_OPT_IN,
        BOOLEAN,
        false,
        LOW,
        "Whether share groups may write their dead letters to this topic.");
  }

  /**
   * Adds the definitions of the settings that only share groups have: delivery, scheduling and dead
   * letters.
   */
  static void define(ConfigDef d) {
    defineDeliverySettings(d);
    defineScheduleSettings(d);
    defineDeadLetterSettings(d);
  }

  private static void defineDeliverySettings(ConfigDef d) {
    d.define(
        LOCK_MS,
        INT,
        30_000,
        atLeast(1_000),
        MEDIUM,
        "How long a consumer holds the lock on a record before another may acquire it.");
    d.define(
        DELIVERY_LIMIT,
        INT,
        5,
        atLeast(2),
        MEDIUM,
        "The maximum number of delivery attempts for a record.");
    d.define(
        MAX_LOCKS,
        INT,
        2_000,
        atLeast(100),
        MEDIUM,
        "The maximum number of in-flight records of a partition.");
    d.define(
        OFFSET_RESET,
        STRING,
        "latest",
        LambdaValidator.with(
            ShareGroupSettings::checkReset, () -> "[latest, earliest, by_duration:PnDTnHnMn.nS]"),
        MEDIUM,
        "Where the group begins to read a partition.");
    d.define(
        ISOLATION,
        STRING,
        "read_uncommitted",
        in("read_committed", "read_uncommitted"),
        MEDIUM,
        "Whether the group reads only committed transactional records.");
    d.define(
        RENEW, BOOLEAN, true, null, MEDIUM, "Whether a consumer may renew its lock on a record.");
  }

  private static void checkReset(String name, Object value) {
    String text = String.valueOf(value);
    if (text.equals("latest") || text.equals("earliest")) {
      return;
    }
    try {
      if (text.startsWith(BY_DURATION)
          && !Duration.parse(text.substring(BY_DURATION.length())).isNegative()) {
        return;
      }
    } catch (DateTimeParseException e) {
      throw wrongReset(name, value);
    }
    throw wrongReset(name, value);
  }

  private static ConfigException wrongReset(String name, Object value) {
    return new ConfigException(
        name,
        value,
        "The value must be either 'earliest', 'latest' or of the format"
            + " 'by_duration:<PnDTnHnMn.nS>'.");
  }

  private static void defineDeadLetterSettings(ConfigDef d) {
    d.define(
        DEAD_LETTER_TOPIC,
        STRING,
        "",
        null,
        MEDIUM,
        "The dead letter topic for records that could not be processed; empty for none.");
    d.define(
        COPY_RECORD,
        BOOLEAN,
        false,
        null,
        MEDIUM,
        "Whether a dead letter has the record's key and value, besides its headers.");
  }

  private static void defineScheduleSettings(ConfigDef d) {
    d.define(
        BACKOFF_MODE,
        STRING,
        "off",
        in("off", "fixed", "exponential"),
        MEDIUM,
        "Whether a record waits before its redelivery, after a release or a lock timeout."
            + " An exponential back-off doubles with each delivery.");
    d.define(
        BACKOFF_MS,
        INT,
        DEFAULT_BACKOFF_MS,
        atLeast(1),
        MEDIUM,
        "The fixed back-off, or the first exponential one.");
    d.define(MAX_BACKOFF_MS, INT, 60_000, atLeast(1), MEDIUM, "The longest exponential back-off.");
    d.define(
        DELAY_MS,
        LONG,
        0L,
        ConfigDef.Range.between(0, MAX_AGE_MS),
        MEDIUM,
        "How long after the newest timestamp of its batch a record is first delivered.");
    d.define(
        TTL_MS,
        LONG,
        0L,
        ConfigDef.Range.between(0, MAX_AGE_MS),
        MEDIUM,
        "How long after the newest timestamp of its batch a record expires; 0 for never."
            + " An expired record becomes a dead letter, if the group has a topic for them.");
  }
}
