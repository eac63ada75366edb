package io.barnabas.control.membership;

import io.barnabas.metadata.Cause;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The active controller's record of one broker incarnation: the time of the last heartbeat and the
 * end of the session. Not thread-safe.
 */
final class BrokerSession {
  private static final int REFUSALS_PER_WARNING = 100;

  private final long epoch;
  private final long beganNanos;
  private final long timeoutNanos;
  private long dueNanos;
  private long deadlineNanos;
  private OptionalLong connection = OptionalLong.empty();
  private Cause.Type cause;
  private boolean heard;
  private int refusals;

  /**
   * Begins a session.
   *
   * @param timeoutNanos the time without a heartbeat after which the session ends
   */
  BrokerSession(long epoch, long nowNanos, long timeoutNanos) {
    this.epoch = epoch;
    this.timeoutNanos = timeoutNanos;
    beganNanos = nowNanos;
    cause = Cause.Type.SESSION_TIMEOUT;
    endAt(nowNanos + timeoutNanos);
  }

  private void endAt(long nanos) {
    dueNanos = nanos;
    deadlineNanos = nanos;
  }

  long epoch() {
    return epoch;
  }

  /** The time at which the session ends. */
  long deadlineNanos() {
    return deadlineNanos;
  }

  boolean hasEnded(long nowNanos) {
    return deadlineNanos - nowNanos <= 0;
  }

  /** Why the session ends. */
  Cause cause(int broker) {
    long silentNanos = cause == Cause.Type.SESSION_TIMEOUT ? timeoutNanos : 0;
    return Cause.of(cause, broker, TimeUnit.NANOSECONDS.toMillis(silentNanos), 0);
  }

  boolean isHeard() {
    return heard;
  }

  /** Whether the session has lasted this long without any heartbeat. */
  boolean isSilentFor(long nanos, long nowNanos) {
    return !heard && nowNanos - beganNanos >= nanos;
  }

  /**
   * Notes a heartbeat.
   *
   * @param by the connection that it came over; empty if the broker is this node
   */
  void hear(OptionalLong by, long nowNanos) {
    connection = by;
    heard = true;
    cause = Cause.Type.SESSION_TIMEOUT;
    endAt(nowNanos + timeoutNanos);
  }

  /** Whether the last heartbeat came over this connection. */
  boolean isBy(long connectionId) {
    return connection.isPresent() && connection.getAsLong() == connectionId;
  }

  /** Ends the session at this time for this reason. Returns false if it ends earlier anyway. */
  boolean endBy(long nanos, Cause.Type reason) {
    if (deadlineNanos - nanos <= 0) {
      return false;
    }
    cause = reason;
    endAt(nanos);
    return true;
  }

  /**
   * Postpones the end, because heartbeats may have arrived without being read yet. All
   * postponements together last at most one more time-out. Otherwise a node whose threads are
   * always late would never notice that a broker is gone.
   */
  void putOff(long untilNanos) {
    long latest = dueNanos + timeoutNanos;
    long end = untilNanos - latest < 0 ? untilNanos : latest;
    if (end - deadlineNanos > 0) {
      deadlineNanos = end;
    }
  }

  /**
   * Ends the session again at a later time, because the broker could not be fenced.
   *
   * @return whether to log the failure: not the first ones, because another controller may be
   *     taking over, and then only rarely
   */
  boolean endAgain(long nanos) {
    endAt(nanos);
    refusals++;
    return refusals % REFUSALS_PER_WARNING == REFUSALS_PER_WARNING / 2;
  }
}
