package io.barnabas.world;

/**
 * A reentrant lock with one condition. It differs from a {@code ReentrantLock} with its {@code
 * Condition} in that its timed wait uses the world's clock.
 */
public interface Monitor {
  /** Takes the lock. Waits as long as necessary. */
  void lock();

  /** Releases the lock. Only the holder may call this. */
  void unlock();

  /**
   * Releases the lock and waits for a signal, then takes the lock again. May return without a
   * signal, so the caller checks its condition in a loop.
   */
  void await();

  /**
   * Like {@link #await}, but only until a deadline.
   *
   * @param deadlineNanos on {@link Clock#nanoTime}
   * @return false if the deadline has passed
   */
  boolean awaitUntil(long deadlineNanos);

  /** Wakes one waiting thread. Only the holder may call this. */
  void signal();

  /** Wakes all waiting threads. Only the holder may call this. */
  void signalAll();
}
