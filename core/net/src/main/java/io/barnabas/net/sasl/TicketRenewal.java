package io.barnabas.net.sasl;

/**
 * Decides when a node logs in to Kerberos again. Kafka accepts any numbers for these settings, so
 * the results are limited to those that renew a ticket in time.
 *
 * @param windowFactor the share of a ticket's remaining lifetime after which it is renewed
 * @param jitter the largest random share that is added to the window factor
 * @param minIntervalMs the shortest time between two logins, unless the ticket would expire first
 */
public record TicketRenewal(double windowFactor, double jitter, long minIntervalMs) {
  private static final double MAX_SHARE = 0.95;
  private static final long MIN_DELAY_MS = 1_000;
  private static final long RETRY_MS = 10_000;

  /**
   * Returns the time from a successful login to the next one.
   *
   * @param random a number from 0 to 1
   */
  long delayMs(long remainingMs, double random) {
    long latestMs = (long) (remainingMs * MAX_SHARE);
    long dueMs = Math.min(latestMs, (long) (remainingMs * (windowFactor + jitter * random)));
    return Math.max(
        MIN_DELAY_MS, minIntervalMs <= latestMs ? Math.max(dueMs, minIntervalMs) : dueMs);
  }

  /**
   * Returns the time from a failed login to the next attempt. A login that the KDC has rejected is
   * repeated less often, because a KDC may lock a principal after several wrong keys.
   */
  long retryDelayMs(boolean wasRejected) {
    return Math.clamp(minIntervalMs, MIN_DELAY_MS, wasRejected ? 6 * RETRY_MS : RETRY_MS);
  }
}
