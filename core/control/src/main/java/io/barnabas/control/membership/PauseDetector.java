package io.barnabas.control.membership;

/**
 * Detects that the whole process was paused, and so could not read heartbeats. A thread checks the
 * clock at intervals; if it runs much later than planned, there was a pause. Not thread-safe.
 */
final class PauseDetector {
  private static final long MILLISECOND_NANOS = 1_000_000;

  /**
   * The longest interval between two checks of the clock. A shorter pause of the process may go
   * unnoticed, but does no harm.
   */
  private static final long MAX_CHECK_INTERVAL_NANOS = 500 * MILLISECOND_NANOS;

  /**
   * If the checking thread runs more than this much later than planned, the whole process counts as
   * having been paused.
   */
  private static final long OVERSLEPT_NANOS = 100 * MILLISECOND_NANOS;

  private long plannedCheckNanos;

  /**
   * Plans and returns the time of the next check: the given due time, or an earlier time so that a
   * pause is detected.
   */
  long planNextCheckNanos(long nowNanos, long dueNanos) {
    plannedCheckNanos =
        dueNanos - nowNanos < MAX_CHECK_INTERVAL_NANOS
            ? dueNanos
            : nowNanos + MAX_CHECK_INTERVAL_NANOS;
    return plannedCheckNanos;
  }

  /**
   * Returns how much later than planned this check runs, in nanoseconds, if that indicates a pause
   * of the process; otherwise 0.
   */
  long measurePauseNanos(long nowNanos) {
    long lateNanos = nowNanos - plannedCheckNanos;
    return lateNanos > OVERSLEPT_NANOS ? lateNanos : 0;
  }
}
