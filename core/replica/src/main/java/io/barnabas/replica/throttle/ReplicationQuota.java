package io.barnabas.replica.throttle;

import io.barnabas.world.Clock;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the rate at which a node copies records. It counts bytes in time windows after they were
 * copied, so the rate holds on average, and a single response may exceed it. Thread-safe.
 */
public final class ReplicationQuota {
  private final Clock clock;
  private final long windowNanos;
  private final long originNanos;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile long bytesPerSecond = Long.MAX_VALUE;

  // The following fields are guarded by the lock. The array is a ring with the bytes of each time
  // window.
  private final long[] bytes;
  private long newest;
  private long total;

  ReplicationQuota(Clock clock, int windows, int windowSeconds) {
    this.clock = clock;
    windowNanos = TimeUnit.SECONDS.toNanos(windowSeconds);
    originNanos = clock.nanoTime();
    bytes = new long[windows];
  }

  void setRate(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  long bytesPerSecond() {
    return bytesPerSecond;
  }

  public void record(long count) {
    lock.lock();
    try {
      dropExpiredWindows(clock.nanoTime());
      bytes[(int) (newest % bytes.length)] += count;
      total += count;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether more bytes were copied in the recent time windows than the rate allows, so that copying
   * should pause.
   */
  public boolean isExceeded() {
    long rate = bytesPerSecond;
    if (rate == Long.MAX_VALUE) {
      return false;
    }
    lock.lock();
    try {
      long now = clock.nanoTime();
      dropExpiredWindows(now);
      double seconds = countedNanos(now) / (double) TimeUnit.SECONDS.toNanos(1);
      return total > rate * seconds;
    } finally {
      lock.unlock();
    }
  }

  private void dropExpiredWindows(long now) {
    long current = (now - originNanos) / windowNanos;
    if (current - newest >= bytes.length) {
      Arrays.fill(bytes, 0);
      total = 0;
      newest = current;
    }
    while (newest < current) {
      newest++;
      int place = (int) (newest % bytes.length);
      total -= bytes[place];
      bytes[place] = 0;
    }
  }

  /**
   * Returns the time over which the rate is measured: since the oldest remembered window in which
   * bytes were copied, and at least one window.
   */
  private long countedNanos(long now) {
    long first = Math.max(0, newest - bytes.length + 1);
    while (first < newest && bytes[(int) (first % bytes.length)] == 0) {
      first++;
    }
    return Math.max(windowNanos, now - originNanos - first * windowNanos);
  }
}
