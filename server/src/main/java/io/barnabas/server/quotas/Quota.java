package io.barnabas.server.quotas;

import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;

/** The quota that a client has to keep, and its use so far. Thread-safe. */
public final class Quota {
  private final Clock clock;
  private final QuotaKind kind;
  private final TokenBucket bucket;
  private final double perSecond;

  Quota(Clock clock, QuotaKind kind, TokenBucket bucket, double perSecond) {
    this.clock = clock;
    this.kind = kind;
    this.bucket = bucket;
    this.perSecond = perSecond;
  }

  /** How much the client may take in a second. */
  public double perSecond() {
    return perSecond;
  }

  /**
   * Takes an amount; a negative one is given back.
   *
   * @return the time after which the client has paid for it; 0 if it has already
   */
  public long take(double amount) {
    return bucket.take(clock.nanoTime(), amount, perSecond);
  }

  /** The time after which the client has paid for all that it took; 0 if it has already. */
  public long owedNanos() {
    return bucket.owedNanos(clock.nanoTime());
  }

  /**
   * The pause of a client that owes this time.
   *
   * @return 0 if the client need not pause
   */
  public long pause(long owedNanos) {
    long pauseNanos = Math.min(owedNanos, kind.maxPauseNanos());
    if (pauseNanos > 0) {
      bucket.paused(clock.nanoTime(), pauseNanos);
    }
    return pauseNanos;
  }
}
