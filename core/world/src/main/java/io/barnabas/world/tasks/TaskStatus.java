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
  /**
   * The most subjects, such as data directories, whose failures one task tracks. A further subject
   * is tracked from its first failure after an entry has become free.
   */
  static final int MAX_SUBJECTS = 16;

  static final int MAX_CHARACTERS = 300;

  /**
   * A background task's state at one moment.
   *
   * @param successAgeMs the time since its last success; empty if it has had none
   * @param failedAttempts the number of failures since the process started
   * @param failures the current failures: persistent ones first, and then the oldest first
   */
  public record Outcomes(
      BackgroundTask task, OptionalLong successAgeMs, long failedAttempts, List<Failure> failures) {
    public boolean isFailing() {
      return failures.stream().anyMatch(Failure::hasLasted);
    }
  }

  /**
   * A series of consecutive failures of a task for one subject.
   *
   * @param subject what the task works on, such as a data directory; empty if the task has only one
   *     subject
   * @param reason the reason for the latest failure
   * @param ageMs the time since the first failure
   * @param hasLasted false while the next attempt may well succeed, as during a failover
   */
  public record Failure(String subject, String reason, long ageMs, boolean hasLasted) {}

  private record Streak(String reason, long firstNanos, long lastNanos) {}

  private record Attempt(long beganNanos, long limitNanos) {}

  private final BackgroundTask task;
  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();

  // The four fields below are guarded by lock.
  private final Map<String, Streak> streaks = new HashMap<>();
  private final Map<String, Attempt> running = new HashMap<>();
  private OptionalLong succeededNanos = OptionalLong.empty();
  private long failedAttempts;

  TaskStatus(BackgroundTask task, LongSupplier nanoTime) {
    this.task = task;
    this.nanoTime = nanoTime;
  }

  /**
   * Records the start of an attempt that could hang. If no outcome is reported within the limit,
   * the task counts as failing.
   */
  public void recordAttemptStart(String subject, long limitNanos) {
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
      markNotDue(subject);
    });
  }

  /**
   * Clears a subject's failures without recording a success, as when another node has taken over
   * the work.
   */
  public void markNotDue(String subject) {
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
