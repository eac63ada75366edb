package io.barnabas.log.recovery;

/**
 * What the cluster metadata says of a replica whose log is opened.
 *
 * @param leaderEpoch of the partition
 * @param isReliedOn whether the replica is in the ISR or the ELR, so that it may be elected
 * @param mayHaveMore whether it may have acknowledged records that the leader has lost unnoticed:
 *     it is relied on, or no second replica has confirmed the leader's log
 */
public record Opening(Tail tail, int leaderEpoch, boolean isReliedOn, boolean mayHaveMore) {
  /** For a log that no metadata describes. */
  public static final Opening STANDALONE =
      new Opening(Tail.TRUNCATE, Integer.MAX_VALUE, false, false);

  /** The treatment of unreadable batches above the recovery point. */
  public enum Tail {
    /** The log stays closed if they may have been acknowledged, as another replica has them. */
    REFUSE,

    /** They are truncated if they are above the high watermark, as no replica can tell more. */
    TRUNCATE,

    /** They are truncated in any case, because the replica fetches them from its leader. */
    REFETCH
  }

  public Opening with(Tail other) {
    return new Opening(other, leaderEpoch, isReliedOn, mayHaveMore);
  }

  /** For a log whose tail no other replica need have. */
  public Opening withoutDoubts() {
    return tail == Tail.REFUSE ? with(Tail.TRUNCATE) : this;
  }
}
