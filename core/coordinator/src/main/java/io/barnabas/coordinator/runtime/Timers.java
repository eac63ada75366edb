package io.barnabas.coordinator.runtime;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A set of timers on the clock of {@code nanoTime}. Not thread-safe, except for {@link #setNanos}.
 *
 * @param <T> identifies a timer: equal keys are the same timer
 */
final class Timers<T> {
  /** A running timer. The sequence number orders timers with the same deadline. */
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

  /** Returns when a timer was last set, or empty if it is not running. Any thread may call this. */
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

  /** Postpones the deadlines of all timers by the given time. */
  void postponeAll(long nanos) {
    List<Timer<T>> all = List.copyOf(byDeadline);
    all.forEach(timer ->
        set(timer.key(), timer.setNanos(), timer.deadlineNanos() - timer.setNanos() + nanos));
  }

  /** Removes the earliest timer and returns its key if it has expired; otherwise returns empty. */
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
