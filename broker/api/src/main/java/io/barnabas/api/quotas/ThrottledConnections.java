package io.barnabas.api.quotas;

import io.barnabas.world.Clock;
import io.barnabas.world.concurrent.Mutex;
import java.util.PriorityQueue;

/**
 * Counts the connections that are paused for a quota. It needs no timer, because each call discards
 * the pauses that have ended. Thread-safe.
 */
public final class ThrottledConnections {
  private final Clock clock;
  private final Mutex lock = new Mutex();

  /** The times at which the pauses end, the earliest first. Guarded by the lock. */
  private final PriorityQueue<Long> endsNanos = new PriorityQueue<>((a, b) -> Long.signum(a - b));

  ThrottledConnections(Clock clock) {
    this.clock = clock;
  }

  /** Records that a connection pauses from now on. */
  public void add(long pauseNanos) {
    lock.runLocked(() -> {
      discardEnded();
      endsNanos.add(clock.nanoTime() + pauseNanos);
    });
  }

  public int count() {
    return lock.locked(() -> {
      discardEnded();
      return endsNanos.size();
    });
  }

  private void discardEnded() {
    long nowNanos = clock.nanoTime();
    while (!endsNanos.isEmpty() && endsNanos.element() - nowNanos <= 0) {
      endsNanos.remove();
    }
  }
}
