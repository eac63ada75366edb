package io.barnabas.chaos.scenario.cluster;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Measures the longest time without a response. Time stands still during a pause. Thread-safe. */
final class ResponseGaps {
  private final LongSupplier clockNanos;
  private OptionalLong pauseBeganNanos = OptionalLong.empty();
  private long pausedNanos;
  private long lastResponseNanos;
  private long longestNanos;

  ResponseGaps(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    lastResponseNanos = clockNanos.getAsLong();
  }

  private long nowNanos() {
    return pauseBeganNanos.orElseGet(clockNanos) - pausedNanos;
  }

  /** Forgets all time up to now. */
  synchronized void begin() {
    lastResponseNanos = nowNanos();
    longestNanos = 0;
  }

  synchronized void pause() {
    pauseBeganNanos = OptionalLong.of(clockNanos.getAsLong());
  }

  /** Ends the pause, if there is one. */
  synchronized void resume() {
    pauseBeganNanos.ifPresent(beganNanos -> pausedNanos += clockNanos.getAsLong() - beganNanos);
    pauseBeganNanos = OptionalLong.empty();
  }

  synchronized void responded() {
    longestNanos = longestNanos();
    lastResponseNanos = nowNanos();
  }

  /** Also counts the gap that has not ended yet. */
  synchronized long longestNanos() {
    return Math.max(longestNanos, nowNanos() - lastResponseNanos);
  }
}
