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
 * The settings of a topic that its logs need. Each has the name of Kafka's setting, with capitals
 * in place of dots. Times are in milliseconds, sizes in bytes. -1 means no limit where Kafka says
 * so.
 *
 * @param compressionLevel that of the codec in compressionType; empty for its default
 * @param localRetention present if the topic is tiered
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
  /** As a local retention: the total one. */
  private static final long AS_TOTAL = -2;

  public LogConfig {
    // A tiered topic may inherit "compact" later. The cleaner would remove tombstones and
    // transaction markers whose records are in tiered storage.
    cleanupPolicy =
        cleanupPolicy.stream()
            .filter(policy -> localRetention.isEmpty() || !policy.equals("compact"))
            .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Reads a topic's settings. A missing one has its default.
   *
   * @throws ConfigException if a value is not a number where it must be
   */
  public static LogConfig of(Map<String, String> settings) {
    return of(settings, false);
  }

  /**
   * The same for a topic that may be mirrored. Its source's retention applies then, not its own.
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

  /** Whether the cleaner removes records that have newer ones of the same key. */
  public boolean compacted() {
    return cleanupPolicy.contains("compact");
  }

  /**
   * How long a segment takes records. The cleaner skips the newest segment, so
   * max.compaction.lag.ms bounds this time, too.
   */
  public long maxSegmentMs() {
    return compacted() && maxCompactionLagMs > 0
        ? Math.min(maxCompactionLagMs, segmentMs)
        : segmentMs;
  }

  /** Whether an acknowledgement waits for the disk. */
  public boolean flushes() {
    return flushMessages != Long.MAX_VALUE;
  }

  /** The codec in which batches are stored; null if each keeps its producer's. */
  public @Nullable CompressionType recompression() {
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
