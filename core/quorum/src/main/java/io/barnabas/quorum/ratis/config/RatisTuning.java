package io.barnabas.quorum.ratis.config;

/**
 * The timeouts and size limits of a Raft quorum. They should be the same on all nodes.
 *
 * @param electionTimeoutMinMs the shortest election timeout; a leader sends a heartbeat after half
 *     of this
 * @param electionTimeoutMaxMs a voter without contact to a leader for a random time up to this
 *     starts an election
 * @param snapshotAfterEntries the number of Raft entries between snapshots; there are about two for
 *     each proposal
 * @param snapshotAfterBytes the bytes of entries after which a snapshot is taken, if that comes
 *     first
 * @param keptEntries the number of Raft entries before a snapshot that are kept for lagging
 *     followers
 * @param maxEntryBytes a longer entry is refused; the write buffer has this size
 */
public record RatisTuning(
    int electionTimeoutMinMs,
    int electionTimeoutMaxMs,
    int snapshotAfterEntries,
    int snapshotAfterBytes,
    int keptEntries,
    int maxEntryBytes) {
  /**
   * Checks that the election timeouts form a range from at least 20 ms, and that the sizes are
   * valid.
   */
  public RatisTuning {
    if (electionTimeoutMinMs < 20 || electionTimeoutMaxMs < electionTimeoutMinMs) {
      throw new IllegalArgumentException(
          "An election time-out of %s to %s ms"
              .formatted(electionTimeoutMinMs, electionTimeoutMaxMs));
    }
    if (snapshotAfterEntries <= 0
        || snapshotAfterBytes <= 0
        || keptEntries < 0
        || maxEntryBytes <= 0) {
      throw new IllegalArgumentException(
          "%s, %s, %s or %s"
              .formatted(snapshotAfterEntries, snapshotAfterBytes, keptEntries, maxEntryBytes));
    }
  }

  /**
   * Returns the defaults: election timeouts of 250 to 500 ms, a snapshot every 20,000 Raft entries
   * or (as in Kafka) 20 MiB, and entries of up to 8 MiB.
   */
  public static RatisTuning defaults() {
    return new RatisTuning(250, 500, 20_000, 20 << 20, 2_000, 8 << 20);
  }
}
