package io.barnabas.log.recovery;

/**
 * The options for opening a log, which follow from what the cluster metadata says about its
 * replica.
 *
 * @param leaderEpoch the partition's current leader epoch
 * @param mayHaveMore whether the replica may have acknowledged records that the leader has lost
 *     unnoticed. That is so if it is in the ISR or the ELR, or if no second replica has confirmed
 *     the leader's log
 * @param wasFsynced whether all of the replica's acknowledged records were durable on this disk.
 *     That is not so for a restored copy, or after a crash for a topic with deferred fsync
 */
public record Opening(
    Tail tail, int leaderEpoch, Reliance reliance, boolean mayHaveMore, boolean wasFsynced) {
  /** The options for a log that no cluster metadata describes. An unreadable tail is truncated. */
  public static final Opening STANDALONE =
      new Opening(Tail.TRUNCATE, Integer.MAX_VALUE, Reliance.NONE, false);

  /** How loading a log treats unreadable bytes above the recovery point. */
  public enum Tail {
    /**
     * The unreadable tail is kept: the log stays closed and unchanged, and the exception reports
     * its condition.
     */
    KEEP,
    /** The unreadable tail is truncated if it is above the checkpointed high watermark. */
    TRUNCATE,
    /**
     * The unreadable tail is truncated even below the high watermark, because the replica will
     * fetch those records from its leader.
     */
    REFETCH
  }

  public Opening(Tail tail, int leaderEpoch, Reliance reliance, boolean mayHaveMore) {
    this(tail, leaderEpoch, reliance, mayHaveMore, true);
  }

  public Opening withTail(Tail other) {
    return new Opening(other, leaderEpoch, reliance, mayHaveMore, wasFsynced);
  }

  /**
   * Returns a copy for a log whose acknowledged records may not all have been fsynced. Its tail can
   * have any shape after a crash, and never counts as ambiguous.
   */
  public Opening withUnsyncedRecords() {
    return new Opening(tail, leaderEpoch, reliance, mayHaveMore, false);
  }

  /** Returns whether the replica is in the ISR or the ELR, so that it may be elected. */
  public boolean isReliedOn() {
    return reliance != Reliance.NONE;
  }

  /** Returns whether another replica can supply the records that this replica seems to lack. */
  public boolean isReplaceable() {
    return tail == Tail.KEEP && reliance != Reliance.SOLE && wasFsynced;
  }
}
