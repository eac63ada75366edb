package io.barnabas.api.quotas;

import io.barnabas.net.ClientActivity;
import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;

/**
 * The quota that applies to one client, with the token bucket that tracks its usage. Thread-safe.
 */
public final class Quota {
  private final Clock clock;
  private final QuotaKind kind;
  private final TokenBucket bucket;
  private final double perSecond;
  private final QuotaFetchOrder turns;
  private final ClientActivity client;

  Quota(
      Clock clock,
      QuotaKind kind,
      TokenBucket bucket,
      double perSecond,
      QuotaFetchOrder turns,
      ClientActivity client) {
    this.clock = clock;
    this.kind = kind;
    this.bucket = bucket;
    this.perSecond = perSecond;
    this.turns = turns;
    this.client = client;
  }

  /** Returns the quota's rate per second, in the unit of its kind. */
  public double perSecond() {
    return perSecond;
  }

  /**
   * Charges an amount against the quota. A negative amount is a refund.
   *
   * @return the nanoseconds until the client is within its quota again; 0 if it is now
   */
  public long take(double amount) {
    return bucket.take(clock.nanoTime(), amount, perSecond);
  }

  /** Returns the nanoseconds until the client is within its quota again, or 0 if it is now. */
  public long owedNanos() {
    return take(0);
  }

  /**
   * Checks whether a connection may fetch records now. Connections that share a quota take turns,
   * and a successful check uses up the turn.
   *
   * @return the nanoseconds until the connection's turn; 0 if it may fetch now
   */
  public long claimTurn(long connectionId) {
    return turns.claim(bucket, connectionId, clock.nanoTime(), owedNanos());
  }

  /**
   * Charges an amount against the quota, and returns the nanoseconds until the client is within its
   * quota again. The connection's next turn to fetch is set to that time.
   */
  public long takeInTurn(long connectionId, double amount) {
    long owedNanos = take(amount);
    if (owedNanos > 0) {
      turns.queue(bucket, connectionId, clock.nanoTime() + owedNanos);
    }
    return owedNanos;
  }

  /**
   * Caps the owed time at the longest pause for this kind of quota, and records the pause for
   * metrics and reports.
   *
   * @return the nanoseconds for which the caller must pause the client; 0 if none
   */
  public long pause(long owedNanos) {
    long pauseNanos = Math.min(owedNanos, kind.maxPauseNanos());
    if (pauseNanos > 0) {
      bucket.recordThrottle(clock.nanoTime(), pauseNanos);
      client.recordThrottle(kind.key(), perSecond, pauseNanos);
    }
    return pauseNanos;
  }
}
