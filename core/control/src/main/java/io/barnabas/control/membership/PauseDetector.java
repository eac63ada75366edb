package io.barnabas.control.membership;

/**
 * Detects that the whole process was paused, from a thread that checks the clock at intervals:
 * after a pause it runs much later than planned. Then heartbeats of others were not read either.
 * For one thread.
 */
final class PauseDetector {
  private static final long MILLISECOND_NANOS = 1_000_000;

  /** The longest interval between two checks. A shorter pause does no harm. */
  private static final long LOOK_NANOS = 500 * MILLISECOND_NANOS;

  /** A thread that runs this much later than planned was paused, with the whole process. */
  private static final long OVERSLEPT_NANOS = 100 * MILLISECOND_NANOS;

  private long wantedNanos;

  /** Returns the time for the next check: the due time, or earlier to detect a pause. */
  long lookBy(long nowNanos, long dueNanos) {
    wantedNanos = dueNanos - nowNanos < LOOK_NANOS ? dueNanos : nowNanos + LOOK_NANOS;
    return wantedNanos;
  }

  /** The length of the pause that ends now; 0 if there was none. */
  long atLook(long nowNanos) {
    long lateNanos = nowNanos - wantedNanos;
    return lateNanos > OVERSLEPT_NANOS ? lateNanos : 0;
  }
}
