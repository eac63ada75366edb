package io.barnabas.queues.window;

import io.barnabas.queues.settings.ShareGroupConfig;

/** The rules for back-offs and for isolating records when they are delivered again. */
final class Redelivery {
  private static final double JITTER = 0.2;

  private Redelivery() {}

  /**
   * Returns the back-off before a record's next delivery, which doubles with each delivery up to
   * the maximum. The jitter is derived from the time, so records released together become available
   * together.
   */
  static long backoffMs(int deliveryCount, StepInputs now) {
    ShareGroupConfig config = now.config();
    double doubled = Math.scalb((double) config.backoffMs(), deliveryCount - 1);
    double spread = (double) (now.monotonicMs() * 0x9e3779b97f4a7c15L) / (double) Long.MAX_VALUE;
    return (long)
        Math.ceil(Math.min(doubled, (double) config.maxBackoffMs()) * (1 + JITTER * spread));
  }

  /**
   * Returns the milliseconds left of a stored back-off that ends at the given wall-clock time. The
   * result is capped at the longest back-off, in case a clock is wrong.
   */
  static long remainingMs(long notBeforeMs, StepInputs now) {
    long longestMs = (long) Math.ceil((double) now.config().maxBackoffMs() * (1 + JITTER));
    return Math.min(notBeforeMs - now.wallMs(), longestMs);
  }

  /**
   * Returns whether a range has been delivered so often that one of its records may be crashing
   * consumers, and using up the delivery attempts of the others.
   */
  static boolean isSuspect(RecordRange range, ShareGroupConfig config) {
    return range.deliveryCount() >= Math.max(2, Math.ceilDiv(config.deliveryCountLimit(), 2));
  }

  /**
   * Returns how many records of an often-redelivered range are delivered together: half of them,
   * and only one on the last attempt.
   */
  static long suspectDeliverySize(RecordRange suspect, ShareGroupConfig config) {
    return suspect.deliveryCount() + 1 >= config.deliveryCountLimit()
        ? 1
        : Math.ceilDiv(suspect.size(), 2);
  }
}
