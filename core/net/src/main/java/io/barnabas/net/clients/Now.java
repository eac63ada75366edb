package io.barnabas.net.clients;

import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;

/** One reading of both clocks. The table keeps monotonic times, and reports wall-clock times. */
record Now(long nanos, long wallMs) {
  static Now of(Clock clock) {
    return new Now(clock.nanoTime(), clock.wallTimeMillis());
  }

  long wallMsOf(long earlierNanos) {
    return wallMs - TimeUnit.NANOSECONDS.toMillis(nanos - earlierNanos);
  }
}
