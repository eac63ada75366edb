package io.barnabas.world.concurrent;

import io.barnabas.world.Clock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A timer for a recurring task that schedules its own next run. Closing the timer ends the
 * recurrence. Thread-safe.
 */
public final class Alarm implements AutoCloseable {
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private Clock.@Nullable Timer timer;
  private boolean closed;

  public Alarm(Clock clock) {
    this.clock = clock;
  }

  /**
   * Runs the task once on the clock's timer thread after a delay, unless this alarm is closed. The
   * previously scheduled run must have begun, because only the last one can be cancelled.
   */
  public void schedule(long delayNanos, Runnable task) {
    lock.lock();
    try {
      if (!closed) {
        timer = clock.schedule(delayNanos, task);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Cancels the scheduled run and prevents further ones. A run that has begun continues. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      if (timer != null) {
        timer.cancel();
      }
    } finally {
      lock.unlock();
    }
  }
}
