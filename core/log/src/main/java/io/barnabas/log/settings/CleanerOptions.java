package io.barnabas.log.settings;

/**
 * The settings of a data directory's cleaner.
 *
 * @param enabled whether logs are compacted (log.cleaner.enable)
 * @param dedupeBufferBytes the most memory for the keys of a pass (log.cleaner.dedupe.buffer.size),
 *     and about as much for the records of one batch
 * @param loadFactor the part of that memory that may be used, above 0 and not above 1
 *     (log.cleaner.io.buffer.load.factor)
 * @param ioMaxBytesPerSecond the most bytes that are read and written in a second
 *     (log.cleaner.io.max.bytes.per.second)
 * @param backoffMs the pause when there is nothing to do (log.cleaner.backoff.ms)
 */
public record CleanerOptions(
    boolean enabled,
    long dedupeBufferBytes,
    double loadFactor,
    double ioMaxBytesPerSecond,
    long backoffMs) {
  /** Whether a pass has space for as many keys as with other options. */
  public boolean hasCapacityOf(CleanerOptions other) {
    return dedupeBufferBytes == other.dedupeBufferBytes
        && Double.compare(loadFactor, other.loadFactor) == 0;
  }

  /** Kafka's defaults: 128 MiB, nine tenths of it, as fast as the disk goes, 15 seconds. */
  public static CleanerOptions defaults() {
    return new CleanerOptions(true, 128L << 20, 0.9, Double.MAX_VALUE, 15_000);
  }
}
