package io.barnabas.world.tasks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The last success and the present failures of one background task. A task that works on several
 * subjects, such as data directories, reports each by itself, so that one's success does not hide
 * another's failure. Never waits for more than its own lock. Thread-safe.
 */
public final class TaskStatus {
  /** Further subjects get a place at a later failure, once one is free. */
  static final int MAX_SUBJECTS = 16;

  static final int MAX_CHARACTERS = 300;

  /**
   * A task's state at one moment.
   *
   * @param successAgeMs the time since its last success; empty if it has had none
   * @param failedAttempts since the process started
   * @param failures those that have lasted first, then the oldest first
   */
  public record Outcomes(
      BackgroundTask task, OptionalLong successAgeMs, long failedAttempts, List<Failure> failures) {
    public boolean isFailing() {
      return failures.stream().anyMatch(Failure::hasLasted);
    }
  }

  /**
   * Failures in a row.
   *
   * @param subject empty if the task has only one
   * @param reason of the latest
   * @param ageMs the time since the first
   * @param hasLasted false while the next attempt may well succeed, as during a failover
   */
  public record Failure(String subject, String reason, long ageMs, boolean hasLasted) {}

  private record Streak(String reason, long firstNanos, long lastNanos) {}

  private record Attempt(long beganNanos, long limitNanos) {}

  private final BackgroundTask task;
  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final Map<String, Streak> streaks = new HashMap<>();
  private final Map<String, Attempt> running = new HashMap<>();
  private OptionalLong succeededNanos = OptionalLong.empty();
  private long failedAttempts;

  TaskStatus(BackgroundTask task, LongSupplier nanoTime) {
    this.task = task;
    this.nanoTime = nanoTime;
  }

  /**
   * Notes an attempt that could hang. Without an outcome within the limit, it counts as failing.
   */
  public void began(String subject, long limitNanos) {
    locked(() -> {
      if (running.size() < MAX_SUBJECTS) {
        running.put(shortened(subject), new Attempt(nanoTime.getAsLong(), limitNanos));
      }
    });
  }

  public void succeeded() {
    succeeded("");
  }

  public void succeeded(String subject) {
    locked(() -> {
      succeededNanos = OptionalLong.of(nanoTime.getAsLong());
      isNotDue(subject);
    });
  }

  /** Ends a subject's failures without a success, as when another node has taken the work over. */
  public void isNotDue(String subject) {
    locked(() -> {
      running.remove(shortened(subject));
      streaks.remove(shortened(subject));
    });
  }

  public void failed(String reason) {
    failed("", reason);
  }

  public void failed(String subject, String reason) {
    String key = shortened(subject);
    locked(() -> {
      long now = nanoTime.getAsLong();
      forgetLapsed(now);
      running.remove(key);
      failedAttempts++;
      Streak before = streaks.get(key);
      if (before != null || streaks.size() < MAX_SUBJECTS) {
        long first = before == null ? now : before.firstNanos();
        streaks.put(key, new Streak(shortened(reason), first, now));
      }
    });
  }

  Outcomes outcomes() {
    lock.lock();
    try {
      long now = nanoTime.getAsLong();
      forgetLapsed(now);
      return new Outcomes(
          task,
          succeededNanos.stream().map(then -> millis(now - then)).findFirst(),
          failedAttempts,
          failures(now));
    } finally {
      lock.unlock();
    }
  }

  private List<Failure> failures(long now) {
    List<Failure> all = new ArrayList<>();
    streaks.forEach((subject, streak) -> {
      boolean hasLasted =
          streak.lastNanos() - streak.firstNanos() >= task.retries().patienceNanos();
      all.add(new Failure(subject, streak.reason(), millis(now - streak.firstNanos()), hasLasted));
    });
    running.forEach((subject, attempt) -> {
      long nanos = now - attempt.beganNanos();
      if (nanos > attempt.limitNanos()) {
        all.add(new Failure(subject, "An attempt does not end.", millis(nanos), true));
      }
    });
    all.sort(
        Comparator.comparing(Failure::hasLasted)
            .thenComparingLong(Failure::ageMs)
            .reversed()
            .thenComparing(Failure::subject));
    return List.copyOf(all);
  }

  private void forgetLapsed(long now) {
    streaks.values().removeIf(streak -> now - streak.lastNanos() > task.retries().lapseNanos());
  }

  private void locked(Runnable change) {
    lock.lock();
    try {
      change.run();
    } finally {
      lock.unlock();
    }
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  private static String shortened(String text) {
    return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS);
  }
}
