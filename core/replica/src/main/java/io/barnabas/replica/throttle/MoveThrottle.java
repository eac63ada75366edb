package io.barnabas.replica.throttle;

import io.barnabas.world.Clock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the rate at which a leader sends one partition to one new replica. Bytes that producers
 * append meanwhile are allowed in addition, so the replica gains on its leader at this rate
 * whatever the producers do. A single response may exceed the allowance. Thread-safe.
 */
public final class MoveThrottle {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long UNKNOWN = -1;

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile long bytesPerSecond;

  // The following fields are guarded by the lock.
  private double allowedBytes;
  private long lastNanos;
  private long lastLogBytes = UNKNOWN;

  MoveThrottle(Clock clock) {
    this.clock = clock;
    lastNanos = clock.nanoTime();
  }

  void setRate(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** Returns a second's worth of the rate, or the allowance if producers have added more. */
  public long burstBytes() {
    lock.lock();
    try {
      return Math.max(bytesPerSecond, (long) allowedBytes);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether a response of this size may be sent now. If so, its bytes are deducted from the
   * allowance.
   *
   * @param logBytes the current size of the leader's log, whose growth is added to the allowance
   */
  public boolean tryAcquire(long responseBytes, long logBytes) {
    lock.lock();
    try {
      long now = clock.nanoTime();
      double seconds = (now - lastNanos) / NANOS_PER_SECOND;
      long written = lastLogBytes == UNKNOWN ? 0 : Math.max(0, logBytes - lastLogBytes);
      // A replica that pauses accumulates at most one second's worth of allowance.
      double earned = Math.min(seconds * bytesPerSecond, bytesPerSecond - allowedBytes);
      allowedBytes += Math.max(0, earned) + written;
      lastNanos = now;
      lastLogBytes = logBytes;
      if (allowedBytes < 0) {
        return false;
      }
      allowedBytes -= responseBytes;
      return true;
    } finally {
      lock.unlock();
    }
  }
}
