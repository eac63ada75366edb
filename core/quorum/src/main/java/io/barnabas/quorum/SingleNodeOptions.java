package io.barnabas.quorum;

/**
 * The limits for the metadata log of a {@link SingleNodeQuorum}.
 *
 * @param snapshotAfterBytes a snapshot is taken and a new log file started once the log is larger
 *     than both this and the last snapshot
 * @param maxEntryBytes a longer entry is refused
 * @param maxQueuedEntries the maximum number of entries that wait to be written; further ones are
 *     refused
 */
public record SingleNodeOptions(long snapshotAfterBytes, int maxEntryBytes, int maxQueuedEntries) {
  /**
   * The upper limit for the total size of all queued entries, which are written together as one
   * frame.
   */
  private static final long MAX_FRAME_BYTES = 1 << 30;

  /**
   * Checks that all limits are positive, and that the queued entries cannot exceed 1 GiB in total.
   */
  public SingleNodeOptions {
    if ((long) maxEntryBytes * maxQueuedEntries > MAX_FRAME_BYTES) {
      throw new IllegalArgumentException("More than 1 GiB may wait");
    }
    if (snapshotAfterBytes <= 0 || maxEntryBytes <= 0 || maxQueuedEntries <= 0) {
      throw new IllegalArgumentException(
          "Not positive: %s, %s or %s"
              .formatted(snapshotAfterBytes, maxEntryBytes, maxQueuedEntries));
    }
  }

  /**
   * Returns the default limits: a snapshot after 8 MiB of log, entries of up to 8 MiB, and 16
   * queued entries.
   */
  public static SingleNodeOptions defaults() {
    return new SingleNodeOptions(8 << 20, 8 << 20, 16);
  }
}
