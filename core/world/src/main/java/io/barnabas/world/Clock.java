package io.barnabas.world;

/** Tells the time and runs timers. Thread-safe. */
public interface Clock {
  /**
   * Returns monotonic time in nanoseconds since an arbitrary origin. All durations and deadlines
   * use this clock.
   */
  long nanoTime();

  /**
   * Returns the wall-clock time in milliseconds since 1970-01-01 UTC. It may jump in either
   * direction, so use it only for timestamps that people or clients see.
   */
  long wallTimeMillis();

  /**
   * Runs an action once. All timers share one thread, so the action must neither block nor throw.
   *
   * @param delayNanos the delay from now; zero or less means as soon as possible
   */
  Timer schedule(long delayNanos, Runnable action);

  interface Timer {
    /** Cancels the scheduled action. This has no effect if the action has already begun. */
    void cancel();
  }
}
