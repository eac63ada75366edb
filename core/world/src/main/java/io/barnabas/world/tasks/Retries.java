package io.barnabas.world.tasks;

import java.util.concurrent.TimeUnit;

/**
 * How a task repeats what has failed, and so what its failures mean.
 *
 * @param patienceNanos failures are a problem once they have recurred for so long
 * @param lapseNanos a failure that does not recur for so long is over, because the work is no
 *     longer due on this node
 */
public record Retries(long patienceNanos, long lapseNanos) {
  /** The next attempt is far off, so the first failure counts. */
  public static final Retries RARELY = new Retries(0, Long.MAX_VALUE);

  /** The second failure in a row counts. */
  public static final Retries AT_INTERVALS = new Retries(1, Long.MAX_VALUE);

  /** For a task that reports each attempt, and also when it has nothing to do. */
  public static Retries quickly(int patienceSeconds) {
    return new Retries(TimeUnit.SECONDS.toNanos(patienceSeconds), Long.MAX_VALUE);
  }

  /** For a task that may end its attempts without a word, as when another node takes over. */
  public static Retries whileDue(int patienceSeconds, int lapseSeconds) {
    return new Retries(
        TimeUnit.SECONDS.toNanos(patienceSeconds), TimeUnit.SECONDS.toNanos(lapseSeconds));
  }
}
