package io.barnabas.log;

import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Randomness;
import io.barnabas.world.WriteThroughFile;

/** Random settings of a topic and of data directories that make much happen in little time. */
final class EngineSettings {
  private EngineSettings() {}

  private static String any(Randomness random, String... values) {
    return values[random.nextInt(values.length)];
  }

  private static String below(Randomness random, int bound) {
    return Integer.toString(random.nextInt(bound));
  }

  /**
   * The settings of a topic.
   *
   * @param large whether segments are large enough for the files that spare a scan after a crash
   */
  static LogConfig topic(Randomness random, boolean large) {
    return Samples.config(
        "cleanup.policy",
        any(random, "compact", "compact", "delete", "delete", "compact,delete", ""),
        "retention.ms",
        random.nextInt(2) == 0 ? "-1" : below(random, 10_000),
        "retention.bytes",
        random.nextInt(2) == 0 ? "-1" : below(random, 4_000),
        "segment.bytes",
        Integer.toString(large ? 3 << 20 : 400 + random.nextInt(1_500)),
        "segment.ms",
        any(random, "604800000", "604800000", "2000"),
        "index.interval.bytes",
        below(random, 300),
        "message.timestamp.type",
        any(random, "CreateTime", "CreateTime", "LogAppendTime"),
        "compression.type",
        any(random, "producer", "producer", "producer", "uncompressed", "lz4"),
        "flush.messages",
        any(random, "1", "1", "1", "1", "5", Long.toString(Long.MAX_VALUE)),
        "min.cleanable.dirty.ratio",
        any(random, "0.01", "0.5"),
        "delete.retention.ms",
        below(random, 3_000),
        "file.delete.delay.ms",
        below(random, 1_000));
  }

  /** The settings of data directories. */
  static LogDirectoryOptions directory(Randomness random) {
    LogDirectoryOptions usual = LogDirectoryOptions.defaults();
    CleanerOptions cleaner =
        new CleanerOptions(
            random.nextInt(3) == 0,
            random.nextInt(2) == 0 ? 24L * (8 + random.nextInt(30)) : 1 << 20,
            0.9,
            random.nextInt(4) == 0 ? 100_000 : Double.MAX_VALUE,
            20);
    return new LogDirectoryOptions(
        usual.producerIdExpirationMs(),
        500 + random.nextInt(10_000),
        500 + random.nextInt(10_000),
        500 + random.nextInt(5_000),
        usual.scrubBytesPerSecond(),
        usual.scrubPauseMs(),
        cleaner,
        journal(random));
  }

  /**
   * So small that its files are soon used again and some batches do not fit, or so large that
   * entries stay for long.
   */
  private static JournalOptions journal(Randomness random) {
    int blocks = 3 + random.nextInt(random.nextInt(2) == 0 ? 8 : 60);
    int roundBlocks = 1 + random.nextInt(blocks - 2);
    return new JournalOptions(
        blocks * WriteThroughFile.BLOCK_BYTES,
        2 + random.nextInt(4),
        roundBlocks * WriteThroughFile.BLOCK_BYTES,
        random.nextInt(20));
  }
}
