package io.barnabas.log.settings;

/**
 * Settings of a data directory.
 *
 * @param producerIdExpirationMs how long a silent producer is remembered
 *     (producer.id.expiration.ms)
 * @param retentionCheckIntervalMs pause between retention rounds (log.retention.check.interval.ms)
 * @param checkpointIntervalMs pause between recovery-point checkpoints
 *     (log.flush.offset.checkpoint.interval.ms)
 * @param watermarkIntervalMs pause between checkpoints of high watermarks
 *     (replica.high.watermark.checkpoint.interval.ms)
 * @param scrubBytesPerSecond how fast the stored records are read and compared with their
 *     checksums; 0 if they are not
 * @param scrubPauseMs the pause until a log is read again
 * @param cleaner how logs are compacted
 * @param journal how large the journal is; it is smaller on a small disk
 * @param heap how much heap the logs may take; a change counts from the next restart on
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
  /** A week. */
  public static final long SCRUB_PAUSE_MS = 604_800_000;

  /** For the only data directory of a node. */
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
   * Kafka's defaults, a day, five minutes, a minute and five seconds; and 4 MiB a second, with a
   * pause of a week; those of {@link CleanerOptions}; and a journal of usual size.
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

  public LogDirectoryOptions with(JournalOptions size) {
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
