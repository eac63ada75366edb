package io.barnabas.world.concurrent;

import io.barnabas.world.Clock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The timer of a task that schedules its own next run, until it is closed. For any thread. */
public final class Alarm implements AutoCloseable {
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private Clock.@Nullable Timer timer;
  private boolean closed;

  public Alarm(Clock clock) {
    this.clock = clock;
  }

  /** As {@link Clock#schedule}, unless this is closed. The run before must have begun. */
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

  /** Cancels the next run. One that has begun goes on. */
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
