package io.barnabas.log.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a topic that its logs need. Each component has the name of Kafka's setting in
 * camel case. Times are in milliseconds and sizes in bytes, and -1 means no limit where it does in
 * Kafka.
 *
 * @param compressionLevel the level of the codec in {@code compressionType}, or empty for its
 *     default
 * @param localRetention the local retention, which is present if the topic is tiered
 */
public record LogConfig(
    int segmentBytes,
    long segmentMs,
    long segmentJitterMs,
    int indexIntervalBytes,
    int segmentIndexBytes,
    long retentionMs,
    long retentionBytes,
    Set<String> cleanupPolicy,
    long flushMessages,
    long flushMs,
    int maxMessageBytes,
    boolean logAppendTime,
    long timestampBeforeMaxMs,
    long timestampAfterMaxMs,
    String compressionType,
    OptionalInt compressionLevel,
    long fileDeleteDelayMs,
    int maxDecompressedMessageBytes,
    long deleteRetentionMs,
    double minCleanableDirtyRatio,
    long minCompactionLagMs,
    long maxCompactionLagMs,
    Optional<LocalRetention> localRetention) {
  /** The value of a local retention setting which means that the total retention applies. */
  private static final long AS_TOTAL = -2;

  public LogConfig {
    // A tiered topic is never compacted, even if it inherits "compact" later. The cleaner would
    // remove tombstones and transaction markers whose records are in tiered storage.
    cleanupPolicy =
        cleanupPolicy.stream()
            .filter(policy -> localRetention.isEmpty() || !policy.equals("compact"))
            .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Parses a topic's settings, and uses the default for each that is missing.
   *
   * @throws ConfigException if a numeric setting is not a number
   */
  public static LogConfig of(Map<String, String> settings) {
    return of(settings, false);
  }

  /**
   * Parses the settings of a topic that may be mirrored. A mirrored topic's own retention is
   * disabled, because that of its source applies.
   */
  public static LogConfig of(Map<String, String> settings, boolean isMirrored) {
    Settings s = new Settings(settings);
    long retentionMs = s.longOf("retention.ms", 604_800_000);
    long retentionBytes = s.longOf("retention.bytes", -1);
    String compression = s.textOf("compression.type", "producer");
    return new LogConfig(
        s.intOf("segment.bytes", 1 << 30),
        s.longOf("segment.ms", 604_800_000),
        s.longOf("segment.jitter.ms", 0),
        s.intOf("index.interval.bytes", 4096),
        s.intOf("segment.index.bytes", 10 << 20),
        isMirrored ? -1 : retentionMs,
        isMirrored ? -1 : retentionBytes,
        Set.copyOf(List.of(s.textOf("cleanup.policy", "delete").split("\\s*,\\s*", 0))),
        s.longOf("flush.messages", 1),
        s.longOf("flush.ms", Long.MAX_VALUE),
        s.intOf("max.message.bytes", 1_048_588),
        s.textOf("message.timestamp.type", "CreateTime").equals("LogAppendTime"),
        s.longOf("message.timestamp.before.max.ms", Long.MAX_VALUE),
        s.longOf("message.timestamp.after.max.ms", 3_600_000),
        compression,
        s.optionalIntOf("compression." + compression + ".level"),
        s.longOf("file.delete.delay.ms", 60_000),
        s.intOf("max.decompressed.message.bytes", 100 << 20),
        s.longOf("delete.retention.ms", 86_400_000),
        Double.parseDouble(s.textOf("min.cleanable.dirty.ratio", "0.5")),
        s.longOf("min.compaction.lag.ms", 0),
        s.longOf("max.compaction.lag.ms", Long.MAX_VALUE),
        Boolean.parseBoolean(s.textOf("remote.storage.enable", "false"))
            ? Optional.of(
                new LocalRetention(
                    s.localOf("local.retention.ms", retentionMs),
                    s.localOf("local.retention.bytes", retentionBytes)))
            : Optional.empty());
  }

  /** Returns whether the topic's {@code cleanup.policy} includes compaction. */
  public boolean isCompacted() {
    return cleanupPolicy.contains("compact");
  }

  public boolean isTiered() {
    return localRetention.isPresent();
  }

  /** Returns whether the log is compacted, and {@code max.compaction.lag.ms} is limited. */
  public boolean hasCompactionDeadline() {
    return isCompacted() && maxCompactionLagMs != Long.MAX_VALUE;
  }

  /**
   * Returns the age at which the active segment is rolled. For a compacted topic, {@code
   * max.compaction.lag.ms} also limits it, because the cleaner skips the active segment.
   */
  public long maxSegmentMs() {
    return isCompacted() && maxCompactionLagMs > 0
        ? Math.min(maxCompactionLagMs, segmentMs)
        : segmentMs;
  }

  /**
   * Returns whether {@code flush.messages} is limited, so that acknowledgements can wait for
   * records to become durable.
   */
  public boolean hasFlushLimit() {
    return flushMessages != Long.MAX_VALUE;
  }

  /**
   * Returns the codec with which the topic stores batches, or null if each batch keeps its
   * producer's codec.
   */
  public @Nullable CompressionType targetCompression() {
    return switch (compressionType) {
      case "producer" -> null;
      case "uncompressed" -> CompressionType.NONE;
      default -> CompressionType.forName(compressionType);
    };
  }

  private record Settings(Map<String, String> values) {
    String textOf(String name, String otherwise) {
      return values.getOrDefault(name, otherwise).trim();
    }

    long longOf(String name, long otherwise) {
      String value = textOf(name, Long.toString(otherwise));
      try {
        return Long.parseLong(value);
      } catch (NumberFormatException e) {
        throw new ConfigException(name, value, "not a whole number");
      }
    }

    long localOf(String name, long total) {
      long local = longOf(name, AS_TOTAL);
      return local == AS_TOTAL ? total : local;
    }

    OptionalInt optionalIntOf(String name) {
      return values.containsKey(name) ? OptionalInt.of(intOf(name, 0)) : OptionalInt.empty();
    }

    int intOf(String name, int otherwise) {
      String value = textOf(name, Integer.toString(otherwise));
      try {
        return Integer.parseInt(value);
      } catch (NumberFormatException e) {
        throw new ConfigException(name, value, "not a whole number");
      }
    }
  }
}
