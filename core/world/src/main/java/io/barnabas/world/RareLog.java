package io.barnabas.world;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;

/** Limits repeated log lines: each subject gets at most one line in a period. Thread-safe. */
public final class RareLog {
  private static final String OTHERS = "";

  /** Clients choose some subjects. A hash stands for the rest of a longer one. */
  private static final int MAX_KEY_CHARACTERS = 256;

  /** When all places are taken, a source gets more until it has this many. */
  private static final int RESERVED_SUBJECTS = 5;

  /** The places with all reserves, as a multiple of the usual ones. */
  private static final int RESERVE_FACTOR = 3;

  private static final class Written {
    final String source;
    long atNanos;
    long passedOver;

    Written(String source, long atNanos) {
      this.source = source;
      this.atNanos = atNanos;
    }
  }

  private final Clock clock;
  private final long pauseNanos;
  private final int maxSubjects;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Written> bySubject = new LinkedHashMap<>();

  /**
   * Has logged nothing yet.
   *
   * @param pauseNanos the time between two lines about the same subject
   * @param maxSubjects further subjects within one period share one line
   */
  public RareLog(Clock clock, long pauseNanos, int maxSubjects) {
    this.clock = clock;
    this.pauseNanos = pauseNanos;
    this.maxSubjects = maxSubjects;
  }

  /** Whether a line about the subject may be logged now. If so, it counts as logged. */
  public boolean isDue(String subject) {
    return take(subject).isPresent();
  }

  /**
   * Like {@link #isDue}.
   *
   * @return the number of suppressed lines since the last one; empty if this one must be suppressed
   *     too
   */
  public OptionalLong take(String subject) {
    return take(OTHERS, subject);
  }

  /**
   * Like {@link #take(String)}, for subjects that a client chooses. A source that takes all places
   * does not silence the others.
   *
   * @param source such as the client's host or principal
   */
  public OptionalLong take(String source, String subject) {
    lock.lock();
    try {
      long now = clock.nanoTime();
      Written written = find(key(source), key(subject), now);
      if (now - written.atNanos < pauseNanos && written.passedOver >= 0) {
        written.passedOver++;
        return OptionalLong.empty();
      }
      long passedOver = Math.max(0, written.passedOver);
      written.atNanos = now;
      written.passedOver = 0;
      return OptionalLong.of(passedOver);
    } finally {
      lock.unlock();
    }
  }

  private static String key(String text) {
    return text.length() <= MAX_KEY_CHARACTERS
        ? text
        : text.substring(0, MAX_KEY_CHARACTERS) + text.hashCode();
  }

  private Written find(String source, String subject, long now) {
    if (!bySubject.containsKey(subject) && bySubject.size() >= maxSubjects) {
      bySubject.values().removeIf(written -> now - written.atNanos >= pauseNanos);
    }
    boolean hasRoom =
        bySubject.containsKey(subject) || bySubject.size() < maxSubjects || hasReserve(source);
    return bySubject.computeIfAbsent(
        hasRoom ? subject : OTHERS,
        _ -> {
          Written first = new Written(source, now);
          first.passedOver = -1;
          return first;
        });
  }

  private boolean hasReserve(String source) {
    return !source.equals(OTHERS)
        && bySubject.size() < RESERVE_FACTOR * maxSubjects
        && bySubject.values().stream().filter(each -> each.source.equals(source)).count()
            < RESERVED_SUBJECTS;
  }
}
