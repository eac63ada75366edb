package io.barnabas.world;

/** Clocks and timers. Safe for use by any thread. */
public interface Clock {
  /**
   * Nanoseconds since an arbitrary origin. Never goes back. All durations and deadlines use this
   * clock.
   */
  long nanoTime();

  /**
   * Milliseconds since 1970-01-01 UTC. May jump in either direction, so it is only for timestamps
   * that people or clients see.
   */
  long wallTimeMillis();

  /**
   * Runs an action once. All timers share one thread, so the action must neither block nor throw.
   *
   * @param delayNanos the delay from now; zero or less means as soon as possible
   */
  Timer schedule(long delayNanos, Runnable action);

  interface Timer {
    /** Cancels the action unless it has begun. */
    void cancel();
  }
}
