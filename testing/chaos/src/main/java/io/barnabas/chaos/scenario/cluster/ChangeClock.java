package io.barnabas.chaos.scenario.cluster;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets changes begin, so many between one fault and the next, and takes the time from a fault to
 * the first response to a change that was sent after it. For several threads.
 */
public final class ChangeClock {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long LIMIT_NANOS = 120_000_000_000L;

  private final int total;
  private final int pauseMs;
  private final boolean isOfOne;
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger allowed = new AtomicInteger();
  private final AtomicLong faultNanos = new AtomicLong(NEVER);
  private final AtomicLong firstResponseNanos = new AtomicLong(NEVER);
  private final ResponseGaps gaps = new ResponseGaps(System::nanoTime);
  private volatile boolean stopped;

  /**
   * A clock that allows nothing yet.
   *
   * @param total how many changes there will be
   */
  public ChangeClock(int total) {
    this.total = total;
    this.pauseMs = 0;
    this.isOfOne = false;
  }

  /**
   * A clock that allows changes until it is stopped.
   *
   * @param pauseMs of each client before each change
   */
  public static ChangeClock untilStopped(int pauseMs) {
    return new ChangeClock(pauseMs, Integer.MAX_VALUE, false);
  }

  /** The same for one client: its pauses do not count as time without a response. */
  public static ChangeClock ofOneClient(int pauseMs) {
    return new ChangeClock(pauseMs, Integer.MAX_VALUE, true);
  }

  private ChangeClock(int pauseMs, int allowed, boolean isOfOne) {
    this.total = Integer.MAX_VALUE;
    this.pauseMs = pauseMs;
    this.isOfOne = isOfOne;
    this.allowed.set(allowed);
  }

  /** Has changes end before there were enough. */
  public void stop() {
    stopped = true;
  }

  /** Takes the longest time without a response from now on. */
  public void gapsBegin() {
    gaps.begin();
  }

  /** The longest time without a response since then, the one that has not ended yet included. */
  public long longestGapNanos() {
    return gaps.longestNanos();
  }

  /** Waits until another change is allowed; false if there were enough. */
  boolean mayBegin() {
    int mine = begun.getAndIncrement();
    if (mine >= total) {
      return false;
    }
    try {
      pause();
      while (mine >= allowed.get() && !stopped) {
        Thread.sleep(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    return !stopped;
  }

  private void pause() throws InterruptedException {
    if (isOfOne) {
      gaps.pause();
    }
    try {
      Thread.sleep(pauseMs);
    } finally {
      gaps.resume();
    }
  }

  /** Allows that many changes in all. */
  public void allow(int count) {
    allowed.set(count);
  }

  /** How many changes were begun. */
  public int begun() {
    return Math.min(begun.get(), allowed.get());
  }

  /** Called before the fault. */
  public void faultBegins() {
    firstResponseNanos.set(NEVER);
    faultNanos.set(System.nanoTime());
  }

  /** A change that was sent then has just been acknowledged as done. */
  void acknowledged(long sentNanos) {
    long now = System.nanoTime();
    gaps.responded();
    long fault = faultNanos.get();
    if (fault != NEVER && sentNanos - fault > 0) {
      firstResponseNanos.compareAndSet(NEVER, now);
    }
  }

  /** Waits for the first response since the fault; returns how long after the fault it came. */
  public long awaitResponseNanos() throws IOException, InterruptedException {
    long fault = faultNanos.get();
    while (firstResponseNanos.get() == NEVER) {
      if (System.nanoTime() - fault > LIMIT_NANOS) {
        throw new IOException("no change was answered for " + LIMIT_NANOS / 1_000_000 + " ms");
      }
      Thread.sleep(1);
    }
    return firstResponseNanos.get() - fault;
  }
}
