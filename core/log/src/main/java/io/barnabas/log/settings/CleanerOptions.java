package io.barnabas.log.settings;

/**
 * The settings of a data directory's log cleaner.
 *
 * @param enabled whether logs are compacted ({@code log.cleaner.enable})
 * @param dedupeBufferBytes the memory limit for the keys of one pass ({@code
 *     log.cleaner.dedupe.buffer.size}). The records of one batch may use about as much
 * @param loadFactor the fraction of that memory that may be filled, above 0 and at most 1 ({@code
 *     log.cleaner.io.buffer.load.factor})
 * @param ioMaxBytesPerSecond the limit for bytes read and written per second ({@code
 *     log.cleaner.io.max.bytes.per.second})
 * @param backoffMs the pause when no log needs compaction ({@code log.cleaner.backoff.ms})
 */
public record CleanerOptions(
    boolean enabled,
    long dedupeBufferBytes,
    double loadFactor,
    double ioMaxBytesPerSecond,
    long backoffMs) {
  /**
   * Returns whether the other options have the same dedupe buffer size and load factor, so that a
   * pass holds the same number of keys.
   */
  public boolean hasCapacityOf(CleanerOptions other) {
    return dedupeBufferBytes == other.dedupeBufferBytes
        && Double.compare(loadFactor, other.loadFactor) == 0;
  }

  /**
   * Returns Kafka's defaults: a dedupe buffer of 128 MiB with a load factor of 0.9, no rate limit,
   * and a backoff of 15 seconds.
   */
  public static CleanerOptions defaults() {
    return new CleanerOptions(true, 128L << 20, 0.9, Double.MAX_VALUE, 15_000);
  }
}
