package io.barnabas.queues.state;

/**
 * Consecutive offsets with the same state.
 *
 * @param lastOffset inclusive
 * @param notBeforeMs the wall-clock time at which a back-off ends, or 0 for none
 */
public record StateRange(
    long firstOffset,
    long lastOffset,
    DeliveryState state,
    int deliveryCount,
    long notBeforeMs,
    DeadLetterCause cause) {

  /** The number of offsets. */
  public long count() {
    return lastOffset - firstOffset + 1;
  }

  /** Returns a range with the same delivery state for the given first and last offsets. */
  public StateRange withOffsets(long first, long last) {
    return new StateRange(first, last, state, deliveryCount, notBeforeMs, cause);
  }
}
