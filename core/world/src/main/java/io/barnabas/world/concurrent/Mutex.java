package io.barnabas.world.concurrent;

import io.barnabas.world.Monitor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A lock that is used like a {@link Monitor}, where no thread waits for a signal. The paths of
 * records lock by hand, to allocate nothing.
 */
public final class Mutex extends ReentrantLock {
  private static final long serialVersionUID = 1;

  /** Computes a result while holding the lock. */
  public <T> T locked(Supplier<T> query) {
    lock();
    try {
      return query.get();
    } finally {
      unlock();
    }
  }

  /** Runs an action while holding the lock. */
  public void runLocked(Runnable action) {
    lock();
    try {
      action.run();
    } finally {
      unlock();
    }
  }
}
