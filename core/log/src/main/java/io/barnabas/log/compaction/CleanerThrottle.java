package io.barnabas.log.compaction;

import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;

/**
 * Limits the bytes per second that the cleaner reads and writes, and signals it to stop. Only the
 * cleaner's thread waits here, but any thread may change the rate.
 */
public final class CleanerThrottle {
  private static final double NANOS = 1e9;

  /** The shortest wait that the throttle makes. Shorter delays accumulate until they reach it. */
  private static final long MIN_WAIT_NANOS = 1_000_000;

  private final World world;
  private final Monitor monitor;
  private volatile double bytesPerSecond;

  /** Whether the cleaner has been told to stop. Written under the monitor. */
  private volatile boolean stopped;

  /** Whether the rate limit has changed since the last wait. Guarded by the monitor. */
  private boolean hasChanged;

  /**
   * The monotonic time at which the bytes processed so far are within the rate limit. Only the
   * cleaner's thread uses it.
   */
  private long allowedAtNanos;

  public CleanerThrottle(World world, double bytesPerSecond) {
    this.world = world;
    this.bytesPerSecond = bytesPerSecond;
    monitor = world.threads().newMonitor();
    allowedAtNanos = world.clock().nanoTime();
  }

  /**
   * Accounts for bytes that the cleaner reads or writes, and sleeps as long as the rate limit
   * requires. Throws if the cleaner has been stopped.
   */
  void throttle(long bytes) throws CleaningAbortedException {
    long now = world.clock().nanoTime();
    allowedAtNanos = Math.max(allowedAtNanos, now) + (long) (bytes * NANOS / bytesPerSecond);
    if (allowedAtNanos - now >= MIN_WAIT_NANOS) {
      sleepUntil(allowedAtNanos);
      allowedAtNanos = Math.min(allowedAtNanos, world.clock().nanoTime());
    }
    if (!isRunning()) {
      throw new CleaningAbortedException("the data directory is closed");
    }
  }

  boolean isRunning() {
    return !stopped;
  }

  /**
   * Waits until a monotonic time, or until the rate limit changes. Returns false as soon as the
   * cleaner is stopped.
   */
  boolean sleepUntil(long untilNanos) {
    monitor.lock();
    try {
      while (!stopped && !hasChanged && world.clock().nanoTime() < untilNanos) {
        monitor.awaitUntil(untilNanos);
      }
      hasChanged = false;
      return !stopped;
    } finally {
      monitor.unlock();
    }
  }

  void setRate(double newBytesPerSecond) {
    monitor.lock();
    try {
      bytesPerSecond = newBytesPerSecond;
      hasChanged = true;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  void stop() {
    monitor.update(() -> stopped = true);
  }
}
