package io.barnabas.replica;

/**
 * How well this node follows its leaders.
 *
 * @param maxLagRecords the most records that a replica lacked after its last fetch, up to its
 *     leader's high watermark
 * @param minFetchesPerSecond the answered fetches of the slowest fetcher, averaged over the last
 *     ten seconds
 */
public record Following(long maxLagRecords, double minFetchesPerSecond) {
  /** The node follows no leader. */
  static final Following NOTHING = new Following(0, 0);

  /** The worse value of each kind. */
  Following worst(Following other) {
    return new Following(
        Math.max(maxLagRecords, other.maxLagRecords),
        Math.min(minFetchesPerSecond, other.minFetchesPerSecond));
  }
}
