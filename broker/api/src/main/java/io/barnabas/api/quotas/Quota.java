package io.barnabas.api.quotas;

import io.barnabas.net.ClientActivity;
import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;

/** The quota that a client has to keep, and its use so far. Thread-safe. */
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
    return take(0);
  }

  /**
   * Uses up a connection's turn to get records, if it has come.
   *
   * @return the time until the turn; 0 if it has come
   */
  public long claimTurn(long connectionId) {
    return turns.claim(bucket, connectionId, clock.nanoTime(), owedNanos());
  }

  /** As {@link #take}. The connection's next turn comes after the returned time. */
  public long takeInTurn(long connectionId, double amount) {
    long owedNanos = take(amount);
    if (owedNanos > 0) {
      turns.queue(bucket, connectionId, clock.nanoTime() + owedNanos);
    }
    return owedNanos;
  }

  /**
   * The pause of a client that owes this time.
   *
   * @return 0 if the client need not pause
   */
  public long pause(long owedNanos) {
    long pauseNanos = Math.min(owedNanos, kind.maxPauseNanos());
    if (pauseNanos > 0) {
      bucket.recordThrottle(clock.nanoTime(), pauseNanos);
      client.throttled(kind.key(), perSecond, pauseNanos);
    }
    return pauseNanos;
  }
}
