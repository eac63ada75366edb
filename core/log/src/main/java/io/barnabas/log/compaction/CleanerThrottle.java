package io.barnabas.log.compaction;

import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;

/**
 * Limits the bytes that a cleaner reads and writes in a second, and stops it. One thread waits; any
 * thread may change the pace.
 */
public final class CleanerThrottle {
  private static final double NANOS = 1e9;

  /** Shorter waits are put off until they add up. */
  private static final long LEAST_WAIT_NANOS = 1_000_000;

  private final World world;
  private final Monitor monitor;
  private volatile double bytesPerSecond;

  /** Written under the monitor. */
  private volatile boolean stopped;

  /** Whether the pace has changed since the last wait; under the monitor. */
  private boolean hasChanged;

  /** The time up to which the pace allows the bytes so far; used by the cleaner's thread only. */
  private long paidNanos;

  public CleanerThrottle(World world, double bytesPerSecond) {
    this.world = world;
    this.bytesPerSecond = bytesPerSecond;
    monitor = world.threads().newMonitor();
    paidNanos = world.clock().nanoTime();
  }

  /** Waits as long as the pace asks after so many bytes. */
  void took(long bytes) throws CleaningAbortedException {
    long now = world.clock().nanoTime();
    paidNanos = Math.max(paidNanos, now) + (long) (bytes * NANOS / bytesPerSecond);
    if (paidNanos - now >= LEAST_WAIT_NANOS) {
      await(paidNanos);
      paidNanos = Math.min(paidNanos, world.clock().nanoTime());
    }
    if (!isRunning()) {
      throw new CleaningAbortedException("the data directory is closed");
    }
  }

  boolean isRunning() {
    return !stopped;
  }

  /** Waits until a time or a change of the pace; false as soon as the cleaner is stopped. */
  boolean await(long untilNanos) {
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

  void change(double newBytesPerSecond) {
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
