package io.barnabas.console.metrics;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers earlier readings of a value, so that its growth over the last minutes can be computed.
 * Not thread-safe.
 */
final class WindowBaseline<V> {
  /** A value and the time at which it was read. */
  record Reading<V>(long atNanos, V value) {}

  /** After this time a reading becomes the beginning of the next period. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final LongSupplier clock;
  private @Nullable Reading<V> older;
  private @Nullable Reading<V> newer;

  /**
   * Creates a baseline without readings.
   *
   * @param clock supplies monotonic time in nanoseconds
   */
  WindowBaseline(LongSupplier clock) {
    this.clock = clock;
  }

  /**
   * Notes the present value, and returns an earlier reading to compare it with: one to two periods
   * old if the value is read often, otherwise older. The first call returns its own reading.
   */
  Reading<V> recordAndGetBaseline(V present) {
    Reading<V> now = new Reading<>(clock.getAsLong(), present);
    Reading<V> last = newer;
    if (last == null || now.atNanos() - last.atNanos() >= PERIOD_NANOS) {
      older = last == null ? now : last;
      newer = now;
    }
    Reading<V> begin = older;
    return begin == null ? now : begin;
  }
}
