package io.barnabas.coordinator.runtime;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Timers on the clock of {@code nanoTime}. For one thread, but for {@link #setNanos}.
 *
 * @param <T> names a timer: equal names are the same timer
 */
final class Timers<T> {
  /** The number orders timers of the same moment. */
  private record Timer<T>(long setNanos, long deadlineNanos, long number, T key) {}

  private final Map<T, Timer<T>> byKey = new ConcurrentHashMap<>();
  private final TreeSet<Timer<T>> byDeadline =
      new TreeSet<>(
          Comparator.<Timer<T>>comparingLong(Timer::deadlineNanos)
              .thenComparingLong(Timer::number));
  private long next;

  void set(T key, long nowNanos, long delayNanos) {
    Timer<T> timer = new Timer<>(nowNanos, nowNanos + delayNanos, next++, key);
    Timer<T> replaced = byKey.put(key, timer);
    if (replaced != null) {
      byDeadline.remove(replaced);
    }
    byDeadline.add(timer);
  }

  /** When a running timer was last set. For any thread. */
  OptionalLong setNanos(Object key) {
    Timer<T> timer = byKey.get(key);
    return timer == null ? OptionalLong.empty() : OptionalLong.of(timer.setNanos());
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
    all.forEach(timer ->
        set(timer.key(), timer.setNanos(), timer.deadlineNanos() - timer.setNanos() + nanos));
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
