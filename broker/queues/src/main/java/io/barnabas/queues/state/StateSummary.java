package io.barnabas.queues.state;

import java.util.OptionalLong;

/**
 * A share partition without its ranges.
 *
 * @param startOffset -1 if it has not been chosen yet
 * @param deliveryCompleteCount the finished records from the start offset on, or -1 without one
 */
public record StateSummary(
    int stateEpoch, int leaderEpoch, long startOffset, int deliveryCompleteCount) {

  /** The summary of a share partition that is not initialized. */
  public static final StateSummary UNINITIALIZED = new StateSummary(0, 0, -1, -1);

  /** The start offset plus the finished records after it. The lag counts from there. */
  public OptionalLong position() {
    return startOffset < 0 || deliveryCompleteCount < 0
        ? OptionalLong.empty()
        : OptionalLong.of(startOffset + deliveryCompleteCount);
  }
}
