package io.barnabas.world;

import java.util.function.Supplier;

/**
 * A reentrant lock with one condition. It differs from a {@code ReentrantLock} with its {@code
 * Condition} in that its timed wait uses the world's clock.
 */
public interface Monitor {
  void lock();

  /** Releases the lock. Only the holder may call this. */
  void unlock();

  /**
   * Releases the lock and waits for a signal, then takes the lock again. May return without a
   * signal, so the caller checks its condition in a loop.
   */
  void await();

  /**
   * Releases the lock and waits for a signal or a deadline, then takes the lock again. It may
   * return early, so the caller checks its condition in a loop.
   *
   * @param deadlineNanos a time of {@link Clock#nanoTime}
   * @return false if the deadline has passed
   */
  boolean awaitUntil(long deadlineNanos);

  /** Wakes one waiting thread. Only the holder may call this. */
  void signal();

  /** Wakes all waiting threads. Only the holder may call this. */
  void signalAll();

  /** Computes a result while holding the lock. */
  default <T> T locked(Supplier<T> query) {
    lock();
    try {
      return query.get();
    } finally {
      unlock();
    }
  }

  /** Runs an action while holding the lock. */
  default void runLocked(Runnable action) {
    lock();
    try {
      action.run();
    } finally {
      unlock();
    }
  }

  /**
   * Runs a change while holding the lock, and then wakes all waiting threads so that they check
   * their conditions.
   */
  default void update(Runnable change) {
    lock();
    try {
      change.run();
      signalAll();
    } finally {
      unlock();
    }
  }
}
