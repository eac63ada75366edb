package io.barnabas.quorum.ratis;

import io.barnabas.world.Clock;

/** A clock that moves only when the test says so. Its timers never run. */
public final class ManualClock implements Clock {
  private long nowNanos = 1;

  public void advance(long nanos) {
    nowNanos += nanos;
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public long wallTimeMillis() {
    return nowNanos / 1_000_000;
  }

  @Override
  public Timer schedule(long delayNanos, Runnable action) {
    return () -> {};
  }
}
