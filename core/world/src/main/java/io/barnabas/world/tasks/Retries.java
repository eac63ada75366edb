package io.barnabas.world.tasks;

import java.util.concurrent.TimeUnit;

/**
 * Describes how a background task retries, which determines when its failures are reported as a
 * problem.
 *
 * @param patienceNanos failures become a problem once they have recurred for this long
 * @param lapseNanos a failure is forgotten if it does not recur for this long, because the work is
 *     no longer due on this node
 */
public record Retries(long patienceNanos, long lapseNanos) {
  /** For a task that is retried only much later, so that its first failure is already a problem. */
  public static final Retries RARELY = new Retries(0, Long.MAX_VALUE);

  /** For a periodic task, whose second failure in a row is a problem. */
  public static final Retries AT_INTERVALS = new Retries(1, Long.MAX_VALUE);

  /**
   * For a task that retries quickly and reports every attempt, also when it has nothing to do. Its
   * failures become a problem after the given time.
   */
  public static Retries quickly(int patienceSeconds) {
    return new Retries(TimeUnit.SECONDS.toNanos(patienceSeconds), Long.MAX_VALUE);
  }

  /**
   * For a task that may stop retrying without reporting that, as when another node takes over.
   * Failures become a problem after the first time, and are forgotten if they do not recur within
   * the second.
   */
  public static Retries whileDue(int patienceSeconds, int lapseSeconds) {
    return new Retries(
        TimeUnit.SECONDS.toNanos(patienceSeconds), TimeUnit.SECONDS.toNanos(lapseSeconds));
  }
}
