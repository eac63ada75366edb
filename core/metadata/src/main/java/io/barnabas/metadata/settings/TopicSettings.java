package io.barnabas.metadata.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;
import static org.apache.kafka.common.config.ConfigDef.ValidString.in;

import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Defines and validates the topic-level settings, under Kafka's names. All of them take effect,
 * except for some of {@link StorageTuning}.
 */
public final class TopicSettings {
  private static final int MIB = 1024 * 1024;
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;
  private static final long WEEK_MS = 7 * DAY_MS;

  private static final Pattern THROTTLED_REPLICA = Pattern.compile("[0-9]{1,10}:[0-9]{1,10}");

  private static final String RETENTION_BYTES = "retention.bytes";
  private static final String FLUSH_MESSAGES = "flush.messages";
  private static final ConfigDef DEFINITIONS = defineAll();

  private TopicSettings() {}

  public static ConfigDef definitions() {
    return new ConfigDef(DEFINITIONS);
  }

  /**
   * Whether the setting is a list, so that its values are separated by commas.
   *
   * @return false also for a setting that is unknown
   */
  public static boolean isList(String name) {
    ConfigKey key = DEFINITIONS.configKeys().get(name);
    return key != null && key.type == ConfigDef.Type.LIST;
  }

  /** Returns a topic setting's value in the canonical form in which it is stored and shown. */
  public static String canonicalValue(String name, String value) {
    String plain = CanonicalValue.of(DEFINITIONS, name, value);
    // Kafka reads any negative size as no limit. Earlier releases know only -1.
    return name.equals(RETENTION_BYTES) && plain.matches("-[0-9]+") ? "-1" : plain;
  }

  /**
   * Checks the settings of a topic, each by itself and against each other.
   *
   * @param own the topic's settings
   * @param inherited the values for settings that the topic does not have
   * @throws InvalidConfigurationException if a setting is unknown or its value is invalid, with a
   *     sentence for the client
   */
  public static void validate(Map<String, String> own, Map<String, String> inherited) {
    for (String name : new TreeMap<>(own).keySet()) {
      if (!DEFINITIONS.configKeys().containsKey(name)) {
        throw new InvalidConfigurationException(
            "Unknown topic config name: "
                + name
                + suggestedName(name).map(" (%s?)"::formatted).orElse(""));
      }
    }
    try {
      DEFINITIONS.parse(own);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(e.getMessage());
    }
    checkTogether(own, inherited);
  }

  /**
   * Returns a sentence that says why a topic setting's name or value is invalid; empty if both are
   * valid.
   */
  public static Optional<String> refusal(String name, String value) {
    try {
      DEFINITIONS.parse(Map.of(name, value));
    } catch (ConfigException e) {
      return Optional.of(e.getMessage() + ".");
    }
    return DEFINITIONS.names().contains(name)
        ? Optional.empty()
        : Optional.of("Barnabas has no setting " + name + ".");
  }

  /**
   * Returns the topic setting that an unknown name probably means: it may be a typo, the broker's
   * name for the setting, or a name with another unit or none.
   */
  private static Optional<String> suggestedName(String unknown) {
    String name = BrokerSettings.inMillis(unknown.replaceFirst("^log\\.", ""));
    return DEFINITIONS.names().contains(name + ".ms")
        ? Optional.of(name + ".ms")
        : SimilarName.of(name, DEFINITIONS.names());
  }

  private static void checkTogether(Map<String, String> own, Map<String, String> inherited) {
    long minimumLag = number("min.compaction.lag.ms", own, inherited);
    long maximumLag = number("max.compaction.lag.ms", own, inherited);
    if (minimumLag > maximumLag) {
      throw new InvalidConfigurationException(
          "conflict topic config setting min.compaction.lag.ms (%s) > max.compaction.lag.ms (%s)"
              .formatted(minimumLag, maximumLag));
    }
  }

  /**
   * Validates a topic's settings, including the special rules for internal topics. For example,
   * groups and transactions rely on their records being on disk, so an internal topic cannot defer
   * fsyncs.
   *
   * @throws InvalidConfigurationException with a message for the client
   */
  public static void validate(
      String topic, Map<String, String> own, Map<String, String> inherited) {
    validate(own, inherited);
    String flushed = own.getOrDefault(FLUSH_MESSAGES, "1");
    if (TopicImage.isInternal(topic) && Long.parseLong(flushed.trim()) != 1) {
      throw new InvalidConfigurationException(
          "Invalid value %s for configuration flush.messages: Value must be 1 in an internal topic"
              .formatted(flushed));
    }
    if (topic.equals(TransactionTopic.NAME) && !TransactionTopic.hasSafeSettings(own)) {
      throw new InvalidConfigurationException(
          "Topic %s must have the setting cleanup.policy=compact".formatted(topic));
    }
    if (topic.equals(RemoteSegmentsTopic.NAME) && !RemoteSegmentsTopic.hasSafeSettings(own)) {
      throw new InvalidConfigurationException(
          "Topic %s needs cleanup.policy=compact and unclean.leader.election.enable=false"
              .formatted(topic));
    }
    if (topic.equals(ShareStateTopic.NAME) && !ShareStateTopic.hasSafeSettings(own)) {
      throw new InvalidConfigurationException(
          "Topic %s must have cleanup.policy=delete and retention.ms=-1, and no retention.bytes"
              .formatted(topic));
    }
  }

  /**
   * Returns those of the node's or cluster's values that a topic of this name inherits. An internal
   * topic is always fsynced before each acknowledgement, and retention never deletes the state of
   * share groups. The schema registry's topic inherits neither deferred fsyncs nor unclean
   * elections.
   */
  public static Map<String, String> inheritedBy(String topic, Map<String, String> inherited) {
    boolean hasSchemas = topic.equals(SchemasProtection.TOPIC);
    if (!TopicImage.isInternal(topic) && !hasSchemas) {
      return inherited;
    }
    Map<String, String> stronger = new HashMap<>(inherited);
    stronger.remove(FLUSH_MESSAGES);
    if (hasSchemas) {
      stronger.remove("unclean.leader.election.enable");
    }
    if (topic.equals(ShareStateTopic.NAME)) {
      stronger.remove(RETENTION_BYTES);
    }
    return stronger;
  }

  /**
   * Returns the effective values of all settings of a topic, sorted by name.
   *
   * @param own the topic's own settings
   * @param inherited the values for settings that the topic does not have
   */
  public static List<TopicSetting> effective(
      Map<String, String> own, Map<String, String> inherited) {
    return DEFINITIONS.configKeys().values().stream()
        .filter(key -> !key.internalConfig || own.containsKey(key.name))
        .map(key -> effective(key, own, inherited))
        .sorted((a, b) -> a.name().compareTo(b.name()))
        .toList();
  }

  private static TopicSetting effective(
      ConfigKey key, Map<String, String> own, Map<String, String> inherited) {
    String value = own.get(key.name);
    if (value != null) {
      // An earlier release stored values as they were typed.
      return new TopicSetting(key.name, canonicalValue(key.name, value), TopicSetting.Source.TOPIC);
    }
    String otherwise = defaultOf(key);
    String given = inherited.getOrDefault(key.name, otherwise);
    return new TopicSetting(
        key.name,
        given,
        given.equals(otherwise) ? TopicSetting.Source.DEFAULT : TopicSetting.Source.NODE);
  }

  /**
   * Returns the effective value of a topic setting: the topic's own, or else the inherited one, or
   * else the default.
   *
   * @throws IllegalArgumentException if there is no such setting
   */
  public static String valueOf(
      String name, Map<String, String> own, Map<String, String> inherited) {
    ConfigKey key = DEFINITIONS.configKeys().get(name);
    if (key == null) {
      throw new IllegalArgumentException("No topic setting " + name);
    }
    return effective(key, own, inherited).value();
  }

  static long number(String name, Map<String, String> own, Map<String, String> inherited) {
    return Long.parseLong(valueOf(name, own, inherited).trim());
  }

  private static String defaultOf(ConfigKey key) {
    String text = ConfigDef.convertToString(key.defaultValue, key.type);
    if (text == null) {
      throw new IllegalStateException("The topic setting " + key.name + " has no default");
    }
    return text;
  }

  private static ConfigDef defineAll() {
    ConfigDef definitions = new ConfigDef();
    defineDurabilitySettings(definitions);
    defineRetentionSettings(definitions);
    defineCompactionSettings(definitions);
    defineRecordSettings(definitions);
    defineSegmentSettings(definitions);
    defineThrottleSettings(definitions);
    StorageTuning.define(definitions);
    TieredTopicSettings.define(definitions);
    ShareGroupSettings.defineForTopics(definitions);
    SchemaValidation.define(definitions);
    SchemasProtection.define(definitions);
    return definitions;
  }

  private static void defineDurabilitySettings(ConfigDef d) {
    d.define(
        "min.insync.replicas",
        INT,
        1,
        atLeast(1),
        MEDIUM,
        "The minimum size of the ISR at which a write with acks=all is accepted.");
    d.define(
        "flush.messages",
        LONG,
        1L,
        atLeast(1),
        HIGH,
        "1: a record is acknowledged after fsync; one fsync covers all waiting records."
            + " N: up to N-1 records of a partition may be acknowledged before fsync."
            + " 9223372036854775807: the operating system decides when to flush, and a power"
            + " loss loses what is only in the page cache.");
    d.define(
        "flush.ms",
        LONG,
        Long.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How long an acknowledged record may wait for fsync, where flush.messages is more"
            + " than 1.");
    d.define(
        "unclean.leader.election.enable",
        BOOLEAN,
        false,
        MEDIUM,
        "Whether a replica outside the ISR may become leader if no other is left. The"
            + " partition becomes available, and acknowledged records may be lost.");
  }

  private static void defineRetentionSettings(ConfigDef d) {
    d.define(
        "retention.ms",
        LONG,
        WEEK_MS,
        atLeast(-1),
        MEDIUM,
        "How long records are kept, where cleanup.policy has delete; -1 means no limit.");
    d.define(
        RETENTION_BYTES,
        LONG,
        -1L,
        MEDIUM,
        "How much of each partition is kept, where cleanup.policy has delete; -1 means no"
            + " limit.");
    d.define(
        "file.delete.delay.ms",
        LONG,
        60_000L,
        atLeast(0),
        LOW,
        "How long files stay on disk after they were deleted.");
  }

  private static void defineCompactionSettings(ConfigDef d) {
    d.define(
        "cleanup.policy",
        LIST,
        "delete",
        ConfigDef.ValidList.in("compact", "delete"),
        MEDIUM,
        "What is done with old records: delete removes them by age and size; compact"
            + " keeps the newest of each key, and rejects records without a key; or both.");
    d.define(
        "delete.retention.ms",
        LONG,
        DAY_MS,
        atLeast(0),
        LOW,
        "How long a tombstone is kept in a compacted topic.");
    d.define(
        "min.cleanable.dirty.ratio",
        DOUBLE,
        0.5,
        DecimalRange.between(0, 1),
        LOW,
        "The dirty ratio at which a partition is compacted.");
    d.define(
        "min.compaction.lag.ms",
        LONG,
        0L,
        atLeast(0),
        LOW,
        "How old a record must be before it may be compacted away.");
    d.define(
        "max.compaction.lag.ms",
        LONG,
        Long.MAX_VALUE,
        atLeast(1),
        LOW,
        "How old a record may get before its partition must be compacted.");
  }

  private static void defineRecordSettings(ConfigDef d) {
    d.define(
        "max.message.bytes",
        INT,
        MIB + 12,
        atLeast(0),
        MEDIUM,
        "The maximum size of a record batch.");
    d.define(
        "max.decompressed.message.bytes",
        INT,
        100 * MIB,
        atLeast(1),
        LOW,
        "The maximum decompressed size of a batch; a larger one is rejected.");
    d.define(
        "compression.type",
        STRING,
        "producer",
        in("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
        MEDIUM,
        "How records are compressed on disk; producer: as the producer sent them.");
    d.define(
        "message.timestamp.type",
        STRING,
        "CreateTime",
        in("CreateTime", "LogAppendTime"),
        MEDIUM,
        "Whether a record has the producer's timestamp or the broker's append time.");
    d.define(
        "message.timestamp.before.max.ms",
        LONG,
        Long.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How far a producer's timestamp may lie in the past.");
    d.define(
        "message.timestamp.after.max.ms",
        LONG,
        HOUR_MS,
        atLeast(0),
        MEDIUM,
        "How far a producer's timestamp may lie in the future.");
  }

  private static void defineSegmentSettings(ConfigDef d) {
    d.define(
        "segment.bytes",
        INT,
        1024 * MIB,
        atLeast(MIB),
        MEDIUM,
        "The size at which a partition's log rolls a new segment.");
    d.define(
        "segment.ms",
        LONG,
        WEEK_MS,
        atLeast(1),
        MEDIUM,
        "The age at which a partition's log rolls a new segment.");
    d.define(
        "segment.jitter.ms",
        LONG,
        0L,
        atLeast(0),
        LOW,
        "How much earlier than segment.ms a partition's log may roll a new segment, so"
            + " that not all partitions roll at once.");
    d.define(
        "segment.index.bytes",
        INT,
        10 * MIB,
        atLeast(4),
        LOW,
        "The size of an index at which a partition's log rolls a new segment.");
    d.define(
        "index.interval.bytes",
        INT,
        4096,
        atLeast(0),
        LOW,
        "The distance between two entries of an offset index.");
  }

  private static void defineThrottleSettings(ConfigDef d) {
    d.define(
        "leader.replication.throttled.replicas",
        LIST,
        "",
        throttledReplicas(),
        MEDIUM,
        "The replicas whose traffic to followers counts for"
            + " leader.replication.throttled.rate of their brokers:"
            + " partition:broker,partition:broker,... or * for all.");
    d.define(
        "follower.replication.throttled.replicas",
        LIST,
        "",
        throttledReplicas(),
        MEDIUM,
        "The replicas whose fetching counts for follower.replication.throttled.rate of their"
            + " brokers: partition:broker,partition:broker,... or * for all.");
  }

  private static ConfigDef.Validator throttledReplicas() {
    return LambdaValidator.with(
        (name, value) -> {
          boolean valid =
              value instanceof List<?> replicas
                  && (replicas.equals(List.of("*"))
                      || replicas.stream()
                          .allMatch(r -> THROTTLED_REPLICA.matcher(String.valueOf(r)).matches()));
          if (!valid) {
            throw new ConfigException(
                name,
                value,
                "Must be the literal '*' or a list of replicas in the following format:"
                    + " [partitionId]:[brokerId],[partitionId]:[brokerId],...");
          }
        },
        () -> "[partitionId]:[brokerId],[partitionId]:[brokerId],...");
  }
}
