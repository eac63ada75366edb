package io.barnabas.admin.client;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time until which one command waits for silent nodes. All its waits share this deadline, so
 * that the command ends within two seconds. A slow machine or network gets more time, because a
 * late response is better than one that calls a healthy node silent. Not thread-safe.
 */
public final class Deadline {
  /**
   * The usual deadline of a command, counted from the start of the process. It leaves time for one
   * more short wait and for the output.
   */
  static final int LIMIT_MS = 1_400;

  /**
   * The minimum duration of a wait for a node, even if the wait begins near the deadline or after
   * it.
   */
  static final int SHORTEST_WAIT_MS = 400;

  static final int LONGEST_WAIT_MS = 5_000;

  /** On an idle machine the process reaches its command within this time. */
  private static final int USUAL_START_MS = 600;

  /**
   * For each millisecond that the process needs beyond its usual startup time, the deadline moves
   * this many milliseconds later.
   */
  private static final int SLOW_START_FACTOR = 4;

  private final LongSupplier uptimeMs;
  private final LongSupplier workedMs;
  private final long endMs;
  private long waitBeganMs;

  /**
   * The total duration of the waits that timed out. It is excluded when the machine's slowness is
   * estimated.
   */
  private long lostMs;

  /**
   * A deadline for a command that begins now.
   *
   * @param uptimeMs the time since the start of the process
   * @param workedMs the processor time of the command's thread
   */
  public Deadline(LongSupplier uptimeMs, LongSupplier workedMs) {
    this.uptimeMs = uptimeMs;
    this.workedMs = workedMs;
    endMs = LIMIT_MS + SLOW_START_FACTOR * Math.max(0, uptimeMs.getAsLong() - USUAL_START_MS);
  }

  /** A deadline for the command that runs on the calling thread. */
  public static Deadline ofThisProcess() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return new Deadline(
        ManagementFactory.getRuntimeMXBean()::getUptime,
        () -> TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime()));
  }

  /**
   * Begins a wait for a node, and returns its timeout in milliseconds. That is the time until the
   * deadline or, if longer, the time that the command has so far spent waiting for a processor and
   * for responses that arrived, within fixed bounds.
   */
  public int beginWait() {
    waitBeganMs = uptimeMs.getAsLong();
    long delayedMs = waitBeganMs - workedMs.getAsLong() - lostMs;
    return Math.clamp(Math.max(endMs - waitBeganMs, delayedMs), SHORTEST_WAIT_MS, LONGEST_WAIT_MS);
  }

  /** Records that the most recent wait has timed out without a response. */
  public void recordTimeout() {
    lostMs += uptimeMs.getAsLong() - waitBeganMs;
  }

  /** Whether a pause of this length leaves time for a wait before the deadline. */
  public boolean allowsPause(long pauseMs) {
    return uptimeMs.getAsLong() + pauseMs + SHORTEST_WAIT_MS <= endMs;
  }
}
