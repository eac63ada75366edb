package io.barnabas.world.concurrent;

import io.barnabas.world.Monitor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A reentrant lock with methods that run a lambda while holding it. Use a {@link Monitor} instead
 * if threads must wait for a condition. Code on the produce and fetch paths calls lock and unlock
 * directly, to avoid allocating lambdas.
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
