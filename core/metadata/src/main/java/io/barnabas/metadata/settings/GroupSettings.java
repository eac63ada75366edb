package io.barnabas.metadata.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;

/**
 * Defines and validates the group-level settings, under Kafka's names. They can be set before the
 * group exists.
 */
public final class GroupSettings {
  private static final String NO_EFFECT = " Stored only: it changes nothing here.";
  private static final Range ANY = new Range(Long.MIN_VALUE, Long.MAX_VALUE);

  private static final Range ASSIGNMENT_MS = new Range(0, 15_000);

  private static final String SESSION = "consumer.session.timeout.ms";
  private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";

  /**
   * The allowed ranges of the group settings that {@link GroupBounds} does not cover. They are the
   * defaults of Kafka's brokers.
   */
  private static final Map<String, Range> RANGES =
      Map.ofEntries(
          Map.entry("consumer.assignment.interval.ms", ASSIGNMENT_MS),
          Map.entry("share.assignment.interval.ms", ASSIGNMENT_MS),
          Map.entry("streams.assignment.interval.ms", ASSIGNMENT_MS),
          Map.entry("streams.num.warmup.replicas", new Range(0, 20)),
          Map.entry("streams.task.offset.interval.ms", new Range(15_000, Long.MAX_VALUE)));

  private static final String TAGS = "streams.rack.aware.assignment.tags";
  private static final String ASSIGNOR = "streams.assignor.name";
  private static final List<String> ASSIGNORS = List.of("sticky");

  private static final ConfigDef DEFINITIONS = defineAll();

  private GroupSettings() {}

  /**
   * Returns the names, types, defaults, bounds and descriptions of all group settings. Those that
   * Kafka hides unless they are set are marked as internal.
   */
  public static ConfigDef definitions() {
    return new ConfigDef(DEFINITIONS);
  }

  /** Returns a group setting's value in the canonical form in which it is stored and shown. */
  public static String canonicalValue(String name, String value) {
    return CanonicalValue.of(DEFINITIONS, name, value);
  }

  /**
   * Validates all settings of a group. If changed bounds exclude a stored setting, the next change
   * of the group must correct or remove it.
   *
   * @param bounds the node's bounds
   * @throws InvalidConfigurationException if a setting is unknown or its value is invalid, with a
   *     message for the client
   */
  public static void validate(Map<String, String> own, GroupBounds bounds) {
    for (String name : new TreeMap<>(own).keySet()) {
      if (!DEFINITIONS.configKeys().containsKey(name)) {
        throw new InvalidConfigurationException("Unknown group config name: " + name);
      }
    }
    Map<String, Object> values;
    try {
      values = DEFINITIONS.parse(own);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(e.getMessage(), e);
    }
    own.forEach((name, value) -> checkTexts(name, value.trim()));
    for (ConfigKey key : DEFINITIONS.configKeys().values()) {
      if (own.containsKey(key.name) && values.get(key.name) instanceof Number number) {
        checkRange(key.name, number.longValue(), bounds);
      }
    }
    checkGreater(own, SESSION, bounds.sessionTimeoutMs(), HEARTBEAT, bounds.heartbeatIntervalMs());
    checkGreater(
        own,
        ShareGroupSettings.SESSION_MS,
        bounds.share().sessionTimeoutMs().byDefault(),
        ShareGroupSettings.HEARTBEAT_MS,
        bounds.share().heartbeatIntervalMs().byDefault());
    if (number(own, ShareGroupSettings.TTL_MS, 0) > 0) {
      // Otherwise every record would expire before its first delivery.
      checkGreater(own, ShareGroupSettings.TTL_MS, 0, ShareGroupSettings.DELAY_MS, 0);
    }
  }

  /**
   * Throws unless the first setting's value is greater than the second's, using defaults for
   * missing values. Nothing is checked if the group sets neither.
   */
  private static void checkGreater(
      Map<String, String> own, String greater, long greaterDefault, String less, long lessDefault) {
    if ((own.containsKey(greater) || own.containsKey(less))
        && number(own, greater, greaterDefault) <= number(own, less, lessDefault)) {
      throw new InvalidConfigurationException(
          "%s must be greater than %s".formatted(greater, less));
    }
  }

  private static long number(Map<String, String> own, String name, long byDefault) {
    String value = own.get(name);
    return value == null ? byDefault : Long.parseLong(value.trim());
  }

  private static void checkRange(String name, long value, GroupBounds bounds) {
    Range range = rangeOf(name, bounds);
    if (value >= range.min() && value <= range.max()) {
      return;
    }
    String expected;
    if (range.max() == Long.MAX_VALUE) {
      expected = "greater than or equal to %s".formatted(range.min());
    } else if (range.min() == 0 && isCount(name)) {
      expected = "less than or equal to %s".formatted(range.max());
    } else {
      expected = "in the range %s to %s inclusive.".formatted(range.min(), range.max());
    }
    throw new InvalidConfigurationException("%s must be %s".formatted(name, expected));
  }

  private static void checkTexts(String name, String value) {
    if (name.equals(ASSIGNOR) && !ASSIGNORS.contains(value)) {
      throw new InvalidConfigurationException(
          "%s '%s' is not a registered task assignor. Registered assignors are: %s."
              .formatted(name, value, ASSIGNORS));
    }
    if (name.equals(ShareGroupSettings.DEAD_LETTER_TOPIC) && value.startsWith("__")) {
      throw new InvalidConfigurationException(name + ": DLQ topic name must not start with '__'");
    }
    if (name.equals(ShareGroupSettings.DEAD_LETTER_TOPIC)
        && !value.isEmpty()
        && !Topic.isValid(value)) {
      throw new InvalidConfigurationException(
          "The value of %s is not a valid topic name. Use up to 249 of the characters %s."
              .formatted(name, Topic.LEGAL_CHARS));
    }
    if (name.equals(TAGS)) {
      List<String> tags = Arrays.stream(value.split(",", -1)).map(String::trim).toList();
      if (tags.stream().distinct().count() < tags.size()) {
        throw new InvalidConfigurationException(name + " must not contain duplicate tag keys.");
      }
    }
  }

  /** A range of allowed values, with both bounds inclusive. */
  private record Range(long min, long max) {
    Range(GroupBounds.Bounded bounds) {
      this(bounds.min(), bounds.max());
    }
  }

  private static Range rangeOf(String name, GroupBounds bounds) {
    GroupBounds.Streams streams = bounds.streams();
    GroupBounds.Share share = bounds.share();
    return switch (name) {
      case "streams.session.timeout.ms" ->
          new Range(streams.minSessionTimeoutMs(), streams.maxSessionTimeoutMs());
      case "streams.heartbeat.interval.ms" ->
          new Range(streams.minHeartbeatIntervalMs(), streams.maxHeartbeatIntervalMs());
      case "streams.num.standby.replicas" -> new Range(0, streams.maxStandbyReplicas());
      case SESSION -> new Range(bounds.minSessionTimeoutMs(), bounds.maxSessionTimeoutMs());
      case HEARTBEAT -> new Range(bounds.minHeartbeatIntervalMs(), bounds.maxHeartbeatIntervalMs());
      case ShareGroupSettings.SESSION_MS -> new Range(share.sessionTimeoutMs());
      case ShareGroupSettings.HEARTBEAT_MS -> new Range(share.heartbeatIntervalMs());
      case ShareGroupSettings.LOCK_MS -> new Range(share.lockDurationMs());
      case ShareGroupSettings.DELIVERY_LIMIT -> new Range(share.deliveryCountLimit());
      case ShareGroupSettings.MAX_LOCKS -> new Range(share.maxRecordLocks());
      case ShareGroupSettings.BACKOFF_MS, ShareGroupSettings.MAX_BACKOFF_MS ->
          new Range(1, share.maxBackoffMs());
      default -> RANGES.getOrDefault(name, ANY);
    };
  }

  /** Returns whether a setting is a number of replicas, and so has no unit. */
  private static boolean isCount(String name) {
    return name.endsWith(".replicas");
  }

  /**
   * Returns Kafka's name of the broker setting from which a group setting is inherited, or the
   * group setting's own name if there is none.
   */
  public static String brokerSynonym(String name) {
    return switch (name) {
      case ASSIGNOR -> "group.streams.assignors";
      case ShareGroupSettings.MAX_BACKOFF_MS -> "group.share.max.release.backoff.ms";
      case ShareGroupSettings.OFFSET_RESET,
          ShareGroupSettings.ISOLATION,
          ShareGroupSettings.RENEW,
          ShareGroupSettings.BACKOFF_MODE,
          ShareGroupSettings.BACKOFF_MS,
          ShareGroupSettings.DELAY_MS,
          ShareGroupSettings.TTL_MS,
          ShareGroupSettings.DEAD_LETTER_TOPIC,
          ShareGroupSettings.COPY_RECORD ->
          name;
      default -> "group." + name;
    };
  }

  private static ConfigDef defineAll() {
    ConfigDef definitions = new ConfigDef();
    defineTimingSettings(definitions, "consumer");
    defineTimingSettings(definitions, "share");
    defineTimingSettings(definitions, "streams");
    ShareGroupSettings.define(definitions);
    defineStreamsSettings(definitions);
    return definitions;
  }

  private static void defineTimingSettings(ConfigDef d, String kind) {
    // Defined in the order in which Kafka checks them.
    d.define(
        kind + ".heartbeat.interval.ms",
        INT,
        5_000,
        atLeast(1),
        MEDIUM,
        "The heartbeat interval of the group's members.");
    d.define(
        kind + ".session.timeout.ms",
        INT,
        45_000,
        atLeast(1),
        MEDIUM,
        "How long a member may send no heartbeat before it is removed from the group.");
    d.define(
        kind + ".assignment.interval.ms",
        INT,
        1_000,
        atLeast(0),
        MEDIUM,
        "The minimum time between two assignments of the group's partitions."
            + (kind.equals("share") ? NO_EFFECT : ""));
    d.defineInternal(
        kind + ".assignor.offload.enable",
        BOOLEAN,
        true,
        null,
        MEDIUM,
        "Whether assignments are computed apart from the group's other work." + NO_EFFECT);
  }

  private static void defineStreamsSettings(ConfigDef d) {
    d.define(
        "streams.num.standby.replicas",
        INT,
        0,
        atLeast(0),
        MEDIUM,
        "The number of standby replicas of each task.");
    d.define(
        "streams.initial.rebalance.delay.ms",
        INT,
        3_000,
        atLeast(0),
        MEDIUM,
        "How long a new group waits for members before its first assignment.");
    d.define(
        "streams.rack.aware.assignment.tags",
        LIST,
        List.of(),
        ConfigDef.ValidList.anyNonDuplicateValues(true, false),
        LOW,
        "The client tags over which standby replicas are spread." + NO_EFFECT);
    d.define(
        "streams.assignor.name",
        STRING,
        "sticky",
        null,
        MEDIUM,
        "Which assignor gives the tasks to the members.");
    d.defineInternal(
        "streams.task.offset.interval.ms",
        INT,
        60_000,
        atLeast(1),
        MEDIUM,
        "How often members report their task offsets." + NO_EFFECT);
    d.defineInternal(
        "streams.num.warmup.replicas",
        INT,
        2,
        atLeast(0),
        MEDIUM,
        "How many tasks may warm up on another member at a time." + NO_EFFECT);
    d.defineInternal(
        "streams.acceptable.recovery.lag",
        LONG,
        10_000L,
        atLeast(0),
        MEDIUM,
        "The maximum lag at which a standby replica may take over its task." + NO_EFFECT);
  }
}
