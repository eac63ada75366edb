package io.barnabas.net.clients;

import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;

/** One reading of both clocks. The table keeps monotonic times, and reports wall-clock times. */
record ClockReading(long nanos, long wallMs) {
  static ClockReading of(Clock clock) {
    return new ClockReading(clock.nanoTime(), clock.wallTimeMillis());
  }

  long wallMsOf(long earlierNanos) {
    return wallMs - TimeUnit.NANOSECONDS.toMillis(nanos - earlierNanos);
  }
}
