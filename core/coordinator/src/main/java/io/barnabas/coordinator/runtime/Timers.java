package io.barnabas.coordinator.runtime;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Timers on the clock of {@code nanoTime}. For one thread.
 *
 * @param <T> names a timer: equal names are the same timer
 */
final class Timers<T> {
  /** The number orders timers of the same moment. */
  private record Timer<T>(long deadlineNanos, long number, T key) {}

  private final Map<T, Timer<T>> byKey = new HashMap<>();
  private final TreeSet<Timer<T>> byDeadline =
      new TreeSet<>(
          Comparator.<Timer<T>>comparingLong(Timer::deadlineNanos).thenComparing(Timer::number));
  private long next;

  void set(T key, long deadlineNanos) {
    cancel(key);
    Timer<T> timer = new Timer<>(deadlineNanos, next++, key);
    byKey.put(key, timer);
    byDeadline.add(timer);
  }

  boolean isSet(T key) {
    return byKey.containsKey(key);
  }

  void cancel(T key) {
    Timer<T> timer = byKey.remove(key);
    if (timer != null) {
      byDeadline.remove(timer);
    }
  }

  /** Puts off all timers. */
  void delay(long nanos) {
    List<Timer<T>> all = List.copyOf(byDeadline);
    all.forEach(timer -> set(timer.key(), timer.deadlineNanos() + nanos));
  }

  /** Removes and returns a timer that has run out. */
  Optional<T> takeExpired(long nowNanos) {
    if (byDeadline.isEmpty() || byDeadline.first().deadlineNanos() > nowNanos) {
      return Optional.empty();
    }
    T key = byDeadline.first().key();
    cancel(key);
    return Optional.of(key);
  }

  OptionalLong nextDeadlineNanos() {
    return byDeadline.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(byDeadline.first().deadlineNanos());
  }
}
