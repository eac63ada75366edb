package io.barnabas.replica.fetcher;

/**
 * How well this node follows its leaders.
 *
 * @param maxLagRecords the most records that a replica lacked after its last fetch, up to its
 *     leader's high watermark
 * @param minFetchesPerSecond the completed fetches of the slowest fetcher, averaged over the last
 *     ten seconds
 */
public record FetcherStats(long maxLagRecords, double minFetchesPerSecond) {
  /** The node follows no leader. */
  static final FetcherStats NOTHING = new FetcherStats(0, 0);

  /** The worse value of each kind. */
  FetcherStats worst(FetcherStats other) {
    return new FetcherStats(
        Math.max(maxLagRecords, other.maxLagRecords),
        Math.min(minFetchesPerSecond, other.minFetchesPerSecond));
  }
}
