package io.barnabas.log.settings;

/**
 * The settings of a data directory.
 *
 * @param producerIdExpirationMs how long an idle producer is remembered ({@code
 *     producer.id.expiration.ms})
 * @param retentionCheckIntervalMs the interval of retention checks ({@code
 *     log.retention.check.interval.ms})
 * @param checkpointIntervalMs the interval of recovery point checkpoints ({@code
 *     log.flush.offset.checkpoint.interval.ms})
 * @param watermarkIntervalMs the interval of high watermark checkpoints ({@code
 *     replica.high.watermark.checkpoint.interval.ms})
 * @param scrubBytesPerSecond how fast stored batches are verified against their checksums, or 0 if
 *     they are not
 * @param scrubPauseMs the pause before a log is verified again
 * @param cleaner the settings for compaction
 * @param journal the journal's size, which is reduced on a small disk
 * @param heap the heap limits of the logs. A change applies after the next restart
 */
public record LogDirectoryOptions(
    long producerIdExpirationMs,
    long retentionCheckIntervalMs,
    long checkpointIntervalMs,
    long watermarkIntervalMs,
    int scrubBytesPerSecond,
    long scrubPauseMs,
    CleanerOptions cleaner,
    JournalOptions journal,
    HeapLimits heap) {
  /** The default pause before the scrubber verifies a log again, which is one week. */
  public static final long SCRUB_PAUSE_MS = 604_800_000;

  /**
   * Creates the options for a node's only data directory, which gets the node's whole heap shares.
   */
  public LogDirectoryOptions(
      long producerIdExpirationMs,
      long retentionCheckIntervalMs,
      long checkpointIntervalMs,
      long watermarkIntervalMs,
      int scrubBytesPerSecond,
      long scrubPauseMs,
      CleanerOptions cleaner,
      JournalOptions journal) {
    this(
        producerIdExpirationMs,
        retentionCheckIntervalMs,
        checkpointIntervalMs,
        watermarkIntervalMs,
        scrubBytesPerSecond,
        scrubPauseMs,
        cleaner,
        journal,
        HeapLimits.forEachOf(1));
  }

  /**
   * Returns the default options. Producer expiration and the intervals have Kafka's defaults, and
   * the scrubber reads 4 MiB per second and repeats after a week.
   */
  public static LogDirectoryOptions defaults() {
    return new LogDirectoryOptions(
        86_400_000,
        300_000,
        60_000,
        5_000,
        4 << 20,
        SCRUB_PAUSE_MS,
        CleanerOptions.defaults(),
        JournalOptions.ofBytes(JournalOptions.DEFAULT_BYTES));
  }

  public LogDirectoryOptions withJournal(JournalOptions size) {
    return new LogDirectoryOptions(
        producerIdExpirationMs,
        retentionCheckIntervalMs,
        checkpointIntervalMs,
        watermarkIntervalMs,
        scrubBytesPerSecond,
        scrubPauseMs,
        cleaner,
        size,
        heap);
  }
}
