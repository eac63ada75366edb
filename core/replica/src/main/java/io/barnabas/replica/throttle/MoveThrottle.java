package io.barnabas.replica.throttle;

import io.barnabas.world.Clock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Paces a leader's copy of one partition to one new replica. What is written to the partition
 * meanwhile is allowed on top, so the replica gains on its leader at this rate whatever producers
 * do. A single response may overdraw the allowance. Thread-safe.
 */
public final class MoveThrottle {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long UNKNOWN = -1;

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile long bytesPerSecond;

  // Under the lock.
  private double allowedBytes;
  private long lastNanos;
  private long lastLogBytes = UNKNOWN;

  MoveThrottle(Clock clock) {
    this.clock = clock;
    lastNanos = clock.nanoTime();
  }

  void limit(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /**
   * Whether a response may be sent now. If so, it is counted.
   *
   * @param logBytes the present size of the leader's log
   */
  public boolean admits(long responseBytes, long logBytes) {
    lock.lock();
    try {
      long now = clock.nanoTime();
      double seconds = (now - lastNanos) / NANOS_PER_SECOND;
      long written = lastLogBytes == UNKNOWN ? 0 : Math.max(0, logBytes - lastLogBytes);
      // A replica that pauses saves up no more than one second of the rate.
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
