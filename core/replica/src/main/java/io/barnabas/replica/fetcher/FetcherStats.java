package io.barnabas.replica.fetcher;

/**
 * The metrics of this node's replica fetchers.
 *
 * @param maxLagRecords the largest number of records by which a replica was behind its leader's
 *     high watermark after its last fetch
 * @param minFetchesPerSecond the rate of completed fetches of the slowest fetcher, over the last
 *     ten seconds; a round of its stream counts as a fetch
 * @param streamedPartitions the number of followed partitions that are streamed
 */
public record FetcherStats(long maxLagRecords, double minFetchesPerSecond, int streamedPartitions) {
  /** The metrics of a node that follows no leader. */
  static final FetcherStats NOTHING = new FetcherStats(0, 0, 0);

  /**
   * Combines the metrics of two fetchers into the higher lag, the lower fetch rate and the sum of
   * the streamed partitions.
   */
  FetcherStats combinedWith(FetcherStats other) {
    return new FetcherStats(
        Math.max(maxLagRecords, other.maxLagRecords),
        Math.min(minFetchesPerSecond, other.minFetchesPerSecond),
        streamedPartitions + other.streamedPartitions);
  }
}
