package io.barnabas.log.segment;

/**
 * The number of a leadership of a partition.
 *
 * <p>Its high bits are its <i>era</i>. A mirror's partition is led in a later era than its source,
 * so each batch tells which cluster wrote it. Producer ids have a meaning only within one era.
 *
 * @param value 0 or more; -1 when there is none
 */
public record LeaderEpoch(int value) {
  public static final LeaderEpoch NONE = new LeaderEpoch(-1);

  private static final int EPOCHS_PER_ERA = 1 << 24;

  /** The era of an epoch; 0 for -1. */
  public static int eraOf(int epoch) {
    return epoch / EPOCHS_PER_ERA;
  }

  /**
   * The lowest epoch in which a leader may mirror batches of this one.
   *
   * @throws ArithmeticException if the epoch is of the last era, the 128th
   */
  public static int firstOfNextEra(int epoch) {
    return Math.multiplyExact(eraOf(epoch) + 1, EPOCHS_PER_ERA);
  }

  public static int firstOfEra(int epoch) {
    return eraOf(epoch) * EPOCHS_PER_ERA;
  }
}
