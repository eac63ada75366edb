package io.barnabas.queues.window;

import io.barnabas.queues.settings.ShareGroupConfig;

/** The rules for records that come again. */
final class Redelivery {
  private static final double JITTER = 0.2;

  private Redelivery() {}

  /**
   * The wait before the next delivery. Its jitter comes from the time, so records that are released
   * together return together.
   */
  static long backoffMs(int deliveryCount, StepInputs now) {
    ShareGroupConfig config = now.config();
    double doubled = Math.scalb((double) config.backoffMs(), deliveryCount - 1);
    double spread = (double) (now.monotonicMs() * 0x9e3779b97f4a7c15L) / (double) Long.MAX_VALUE;
    return (long)
        Math.ceil(Math.min(doubled, (double) config.maxBackoffMs()) * (1 + JITTER * spread));
  }

  /** The rest of a stored back-off. A wrong clock cannot make it longer than a whole one. */
  static long remainingMs(long notBeforeMs, StepInputs now) {
    long longestMs = (long) Math.ceil((double) now.config().maxBackoffMs() * (1 + JITTER));
    return Math.min(notBeforeMs - now.wallMs(), longestMs);
  }

  /** Whether one of the records may crash its consumers, and use up the attempts of the others. */
  static boolean isSuspect(RecordRange range, ShareGroupConfig config) {
    return range.deliveryCount() >= Math.max(2, Math.ceilDiv(config.deliveryCountLimit(), 2));
  }

  /** How many suspect records are delivered together: half of them, and one at the last attempt. */
  static long together(RecordRange suspect, ShareGroupConfig config) {
    return suspect.deliveryCount() + 1 >= config.deliveryCountLimit()
        ? 1
        : Math.ceilDiv(suspect.size(), 2);
  }
}
