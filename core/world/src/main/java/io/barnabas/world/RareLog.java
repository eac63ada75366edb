package io.barnabas.world;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;

/** Limits repeated log lines: each subject gets at most one line in a period. Thread-safe. */
public final class RareLog {
  private static final String OTHERS = "";

  /**
   * The maximum length to which a subject or source is stored, because clients choose some of them.
   * The rest of a longer text is replaced by a hash.
   */
  private static final int MAX_KEY_CHARACTERS = 256;

  /**
   * When the table of subjects is full, a source may still add subjects until it has this many, so
   * that one client cannot suppress the log lines about all others.
   */
  private static final int RESERVED_SUBJECTS = 5;

  /**
   * The hard limit on tracked subjects, including those reserved for sources, as a multiple of
   * {@code maxSubjects}.
   */
  private static final int RESERVE_FACTOR = 3;

  private static final class LastLine {
    final String source;
    long atNanos;
    long suppressedLines;

    LastLine(String source, long atNanos) {
      this.source = source;
      this.atNanos = atNanos;
    }
  }

  private final Clock clock;
  private final long pauseNanos;
  private final int maxSubjects;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, LastLine> bySubject = new LinkedHashMap<>();

  /**
   * Creates a limiter that has seen no subjects yet.
   *
   * @param pauseNanos the minimum time between two lines about the same subject
   * @param maxSubjects the number of subjects that are tracked separately. Further subjects within
   *     one period share one line.
   */
  public RareLog(Clock clock, long pauseNanos, int maxSubjects) {
    this.clock = clock;
    this.pauseNanos = pauseNanos;
    this.maxSubjects = maxSubjects;
  }

  /**
   * Returns whether a line about the subject may be logged now. If so, the subject's next line is
   * suppressed for one period.
   */
  public boolean isDue(String subject) {
    return tryLog(subject).isPresent();
  }

  /**
   * Decides whether a line about the subject may be logged now, and counts it as logged or
   * suppressed.
   *
   * @return the number of lines suppressed since the last logged one, or empty if this line must be
   *     suppressed too
   */
  public OptionalLong tryLog(String subject) {
    return tryLog(OTHERS, subject);
  }

  /**
   * Decides whether a line about a subject that a client chose may be logged now. A source that
   * fills the table of subjects does not suppress the lines of other sources.
   *
   * @param source identifies the client, such as its host or principal
   * @return the number of lines suppressed since the last logged one, or empty if this line must be
   *     suppressed too
   */
  public OptionalLong tryLog(String source, String subject) {
    lock.lock();
    try {
      long now = clock.nanoTime();
      LastLine written = findOrAddSubject(boundedKey(source), boundedKey(subject), now);
      if (now - written.atNanos < pauseNanos && written.suppressedLines >= 0) {
        written.suppressedLines++;
        return OptionalLong.empty();
      }
      long suppressedLines = Math.max(0, written.suppressedLines);
      written.atNanos = now;
      written.suppressedLines = 0;
      return OptionalLong.of(suppressedLines);
    } finally {
      lock.unlock();
    }
  }

  private static String boundedKey(String text) {
    return text.length() <= MAX_KEY_CHARACTERS
        ? text
        : text.substring(0, MAX_KEY_CHARACTERS) + text.hashCode();
  }

  private LastLine findOrAddSubject(String source, String subject, long now) {
    if (!bySubject.containsKey(subject) && bySubject.size() >= maxSubjects) {
      bySubject.values().removeIf(written -> now - written.atNanos >= pauseNanos);
    }
    boolean hasRoom =
        bySubject.containsKey(subject) || bySubject.size() < maxSubjects || hasReserve(source);
    return bySubject.computeIfAbsent(
        hasRoom ? subject : OTHERS,
        _ -> {
          LastLine first = new LastLine(source, now);
          first.suppressedLines = -1;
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
