package io.barnabas.world;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the amount that its users take per second. Each amount costs time: the amount divided by
 * the rate. The bucket stores the time until which its users have paid. Each call may give another
 * rate, at which the debt is paid from then on. Thread-safe.
 */
public final class TokenBucket {
  private static final double MILLISECOND_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Terms terms;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private long paidUntilNanos;
  private double lastPerSecond;
  private final RecentValues taken;
  private final RecentValues pausesMs;

  /**
   * The limits of a bucket.
   *
   * @param aheadNanos after a quiet period, users may take this time's amount at once
   * @param maxDebtNanos users never owe more time than this, however much they have taken
   */
  public record Terms(long aheadNanos, long maxDebtNanos) {}

  /** A full bucket. */
  public TokenBucket(Terms terms, long nowNanos) {
    this.terms = terms;
    paidUntilNanos = nowNanos - terms.aheadNanos();
    taken = new RecentValues(nowNanos);
    pausesMs = new RecentValues(nowNanos);
  }

  /**
   * Takes an amount; a negative one is given back.
   *
   * @return the time after which the users have paid for it; 0 if they have already
   */
  public long take(long nowNanos, double amount, double perSecond) {
    double most = terms.maxDebtNanos();
    double cost = amount / perSecond * TimeUnit.SECONDS.toNanos(1);
    lock.lock();
    try {
      taken.add(nowNanos, amount);
      long balance = balanceAt(nowNanos, perSecond) + (long) Math.clamp(cost, -most, most);
      lastPerSecond = perSecond;
      paidUntilNanos = nowNanos + Math.min(balance, terms.maxDebtNanos());
      return Math.max(0, balance(nowNanos));
    } finally {
      lock.unlock();
    }
  }

  /** A raised rate must not leave the users with the long debt of the old one. */
  private long balanceAt(long nowNanos, double perSecond) {
    long balance = balance(nowNanos);
    return balance <= 0 || perSecond == lastPerSecond
        ? balance
        : (long) Math.min(balance * (lastPerSecond / perSecond), (double) terms.maxDebtNanos());
  }

  /** The time that the users owe; less than 0 if they may take something at once. */
  private long balance(long nowNanos) {
    return Math.max(paidUntilNanos - nowNanos, -terms.aheadNanos());
  }

  /** Notes that a user had to pause, for metrics. */
  public void paused(long nowNanos, long pauseNanos) {
    lock.lock();
    try {
      pausesMs.add(nowNanos, pauseNanos / MILLISECOND_NANOS);
    } finally {
      lock.unlock();
    }
  }

  /** Whether a new bucket could take the place of this one. */
  boolean isFull(long nowNanos) {
    lock.lock();
    try {
      return balance(nowNanos) == -terms.aheadNanos();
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

  /** The average of the last pauses, in milliseconds; 0 if there were none. */
  public double averagePauseMs(long nowNanos) {
    lock.lock();
    try {
      return pausesMs.average(nowNanos);
    } finally {
      lock.unlock();
    }
  }
}
