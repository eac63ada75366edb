package io.barnabas.world;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the rate at which an amount, such as bytes, is consumed. Each amount costs time, namely
 * the amount divided by the rate, and the bucket stores the moment at which all consumption so far
 * is paid off. Each call may pass a different rate, which then also applies to the remaining debt.
 * Thread-safe.
 */
public final class TokenBucket {
  private static final double MILLISECOND_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Terms terms;
  private final ReentrantLock lock = new ReentrantLock();

  // These fields are guarded by the lock.
  private long paidUntilNanos;
  private double lastPerSecond;
  private final RecentValues taken;
  private final RecentValues pausesMs;

  /**
   * The limits of a token bucket, as times at the bucket's rate.
   *
   * @param burstNanos the burst size: after an idle period, the amount for this much time may be
   *     consumed without a delay
   * @param maxDebtNanos the longest delay that the bucket imposes, however much was consumed
   */
  public record Terms(long burstNanos, long maxDebtNanos) {}

  /** Creates a full bucket, which allows a whole burst at once. */
  public TokenBucket(Terms terms, long nowNanos) {
    this.terms = terms;
    paidUntilNanos = nowNanos - terms.burstNanos();
    taken = new RecentValues(nowNanos);
    pausesMs = new RecentValues(nowNanos);
  }

  /**
   * Consumes an amount at the given rate. A negative amount is refunded.
   *
   * @return the nanoseconds for which the caller must be throttled, or 0 if it is within the rate
   */
  public long take(long nowNanos, double amount, double perSecond) {
    double most = terms.maxDebtNanos();
    double cost = amount / perSecond * TimeUnit.SECONDS.toNanos(1);
    lock.lock();
    try {
      taken.add(nowNanos, amount);
      long balance = debtNanosAtRate(nowNanos, perSecond) + (long) Math.clamp(cost, -most, most);
      lastPerSecond = perSecond;
      paidUntilNanos = nowNanos + Math.min(balance, terms.maxDebtNanos());
      return Math.max(0, debtNanos(nowNanos));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the debt in nanoseconds, converted to the given rate. Without the conversion, clients
   * would still serve the long delay of the old rate after a quota was raised.
   */
  private long debtNanosAtRate(long nowNanos, double perSecond) {
    long balance = debtNanos(nowNanos);
    return balance <= 0 || perSecond == lastPerSecond
        ? balance
        : (long) Math.min(balance * (lastPerSecond / perSecond), (double) terms.maxDebtNanos());
  }

  /**
   * Returns the debt in nanoseconds. It is negative if some amount may be consumed without a delay.
   */
  private long debtNanos(long nowNanos) {
    return Math.max(paidUntilNanos - nowNanos, -terms.burstNanos());
  }

  /** Records for the metrics that a client was throttled for this long. */
  public void recordThrottle(long nowNanos, long pauseNanos) {
    lock.lock();
    try {
      pausesMs.add(nowNanos, pauseNanos / MILLISECOND_NANOS);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether the bucket has refilled completely, so that a new bucket could replace it
   * without effect on the rate.
   */
  boolean isFull(long nowNanos) {
    lock.lock();
    try {
      return debtNanos(nowNanos) == -terms.burstNanos();
    } finally {
      lock.unlock();
    }
  }

  /** The amount taken per second, averaged over the last ten seconds. */
  public double perSecond(long nowNanos) {
    lock.lock();
    try {
      return taken.perSecond(nowNanos);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the average throttle time of the last ten seconds in milliseconds, or 0 if no client
   * was throttled.
   */
  public double averagePauseMs(long nowNanos) {
    lock.lock();
    try {
      return pausesMs.average(nowNanos);
    } finally {
      lock.unlock();
    }
  }
}
