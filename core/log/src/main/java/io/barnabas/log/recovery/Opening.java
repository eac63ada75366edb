package io.barnabas.log.recovery;

/**
 * How a log is opened, and what the cluster metadata says of its replica.
 *
 * @param leaderEpoch of the partition
 * @param mayHaveMore whether it may have acknowledged records that the leader has lost unnoticed:
 *     it is relied on, or no second replica has confirmed the leader's log
 * @param wasFsynced whether its acknowledged records were all on this disk. That is not so for a
 *     restored copy, or after a crash for a topic that defers its fsyncs
 */
public record Opening(
    Tail tail, int leaderEpoch, Reliance reliance, boolean mayHaveMore, boolean wasFsynced) {
  /** For a log that no metadata describes. */
  public static final Opening STANDALONE =
      new Opening(Tail.TRUNCATE, Integer.MAX_VALUE, Reliance.NONE, false);

  /** The treatment of unreadable bytes above the recovery point. */
  public enum Tail {
    /** The log stays closed and unchanged, and the exception has its condition. */
    KEEP,
    /** They are truncated if they are above the checkpointed high watermark. */
    TRUNCATE,
    /** They are truncated in any case, because the replica fetches them from its leader. */
    REFETCH
  }

  public Opening(Tail tail, int leaderEpoch, Reliance reliance, boolean mayHaveMore) {
    this(tail, leaderEpoch, reliance, mayHaveMore, true);
  }

  public Opening with(Tail other) {
    return new Opening(other, leaderEpoch, reliance, mayHaveMore, wasFsynced);
  }

  /** For a log whose tail can have any shape without being corrupt. */
  public Opening withoutDoubts() {
    return new Opening(tail, leaderEpoch, reliance, mayHaveMore, false);
  }

  /** Whether the replica is in the ISR or the ELR, so that it may be elected. */
  public boolean isReliedOn() {
    return reliance != Reliance.NONE;
  }

  /** Whether another replica can replace records that this one seems to lack. */
  public boolean isReplaceable() {
    return tail == Tail.KEEP && reliance != Reliance.SOLE && wasFsynced;
  }
}
