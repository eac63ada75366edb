package io.barnabas.log.segment;

/**
 * A leader epoch: the number that rises whenever a partition's leader changes.
 *
 * <p>Its high bits are its <i>era</i>. A mirrored partition is led in a later era than its source,
 * so each batch shows which cluster wrote it. Producer IDs are meaningful only within one era.
 *
 * @param value the epoch, or -1 if there is none
 */
public record LeaderEpoch(int value) {
  public static final LeaderEpoch NONE = new LeaderEpoch(-1);

  private static final int EPOCHS_PER_ERA = 1 << 24;

  /** Returns the era of a leader epoch, which is given by its high bits. The era of -1 is 0. */
  public static int eraOf(int epoch) {
    return epoch / EPOCHS_PER_ERA;
  }

  /**
   * Returns the first leader epoch of the era after this epoch's era. It is the lowest epoch in
   * which a leader may mirror batches of this epoch.
   *
   * @throws ArithmeticException if the epoch belongs to the last era, the 128th
   */
  public static int firstOfNextEra(int epoch) {
    return Math.multiplyExact(eraOf(epoch) + 1, EPOCHS_PER_ERA);
  }

  public static int firstOfEra(int epoch) {
    return eraOf(epoch) * EPOCHS_PER_ERA;
  }
}
