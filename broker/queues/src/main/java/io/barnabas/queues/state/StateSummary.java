package io.barnabas.queues.state;

import java.util.OptionalLong;

/**
 * A share partition's epochs and progress, without its ranges.
 *
 * @param startOffset the share partition's start offset, or -1 if it has not been chosen yet
 * @param deliveryCompleteCount the number of finished records from the start offset on, or -1 if
 *     there is no start offset
 */
public record StateSummary(
    int stateEpoch, int leaderEpoch, long startOffset, int deliveryCompleteCount) {

  /** The summary of a share partition that is not initialized. */
  public static final StateSummary UNINITIALIZED = new StateSummary(0, 0, -1, -1);

  /**
   * Returns the start offset plus the number of finished records after it, from which the lag is
   * measured. The result is empty if either is unknown.
   */
  public OptionalLong position() {
    return startOffset < 0 || deliveryCompleteCount < 0
        ? OptionalLong.empty()
        : OptionalLong.of(startOffset + deliveryCompleteCount);
  }
}
