package io.barnabas.control.membership;

import io.barnabas.metadata.Cause;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The active controller's record of one broker incarnation: the time of the last heartbeat and the
 * end of the session. Not thread-safe.
 */
final class BrokerSession {
  /** Enough to read heartbeats that have arrived, or to open a new connection. */
  static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /** Without a limit, a node whose threads are always late would never fence a broker. */
  private static final int MAX_GRACES = 5;

  /** With the default timeout, the session then lasts as long as in Kafka. */
  private static final int MAX_DOUBTS = 2;

  private static final int REFUSALS_PER_WARNING = 100;

  private final long epoch;
  private final long timeoutNanos;

  /** The time of the last heartbeat, or of the session's beginning. */
  private long heardNanos;

  private long deadlineNanos;
  private OptionalLong connection = OptionalLong.empty();
  private Cause.Type cause = Cause.Type.SESSION_TIMEOUT;
  private Optional<InetSocketAddress> address = Optional.empty();
  private boolean heard;
  private boolean disconnected;
  private int graces;
  private int doubts;
  private int refusals;

  /**
   * Begins a session.
   *
   * @param timeoutNanos the time without a heartbeat after which the session ends
   */
  BrokerSession(long epoch, long nowNanos, long timeoutNanos) {
    this.epoch = epoch;
    this.timeoutNanos = timeoutNanos;
    heardNanos = nowNanos;
    deadlineNanos = nowNanos + timeoutNanos;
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
    long silentNanos = cause == Cause.Type.SESSION_TIMEOUT ? (1 + doubts) * timeoutNanos : 0;
    return Cause.of(cause, broker, TimeUnit.NANOSECONDS.toMillis(silentNanos), 0);
  }

  /** Where the broker accepts this node's connections; empty while that is not known. */
  Optional<InetSocketAddress> address() {
    return address;
  }

  void acceptsAt(InetSocketAddress found) {
    address = Optional.of(found);
  }

  boolean isHeard() {
    return heard;
  }

  /** Whether the broker's process may have ended: it was never heard, or has disconnected since. */
  boolean isOutOfTouch() {
    return !heard || disconnected;
  }

  /**
   * Whether the broker has disconnected, or the session has lasted this long without a heartbeat.
   */
  boolean isMissedAfter(long nanos, long nowNanos) {
    return disconnected || (!heard && nowNanos - heardNanos >= nanos);
  }

  /** Whether the broker has been silent for half of the timeout, with no sign that it has ended. */
  boolean isLate(long nowNanos) {
    return cause == Cause.Type.SESSION_TIMEOUT && nowNanos - heardNanos > timeoutNanos / 2;
  }

  /**
   * Notes a heartbeat.
   *
   * @param by the connection that it came over; empty if the broker is this node
   */
  void hear(OptionalLong by, long nowNanos) {
    // A heartbeat may be read late from a connection that the broker has replaced.
    if (by.orElse(-1) > connection.orElse(-1)) {
      connection = by;
    }
    heard = true;
    disconnected = false;
    graces = 0;
    doubts = 0;
    cause = Cause.Type.SESSION_TIMEOUT;
    heardNanos = nowNanos;
    deadlineNanos = nowNanos + timeoutNanos;
  }

  /** Notes the end of a connection. Returns whether it was the broker's newest one. */
  boolean disconnect(long connectionId) {
    boolean isOwn = connection.equals(OptionalLong.of(connectionId));
    disconnected |= isOwn;
    return isOwn;
  }

  /** Ends the session at this time for this reason. Returns false if it ends earlier anyway. */
  boolean endBy(long nanos, Cause.Type reason) {
    if (deadlineNanos - nanos <= 0) {
      return false;
    }
    cause = reason;
    deadlineNanos = nanos;
    return true;
  }

  /** Leaves out a time in which this node could not read heartbeats, and that has just ended. */
  void excuse(long pauseNanos, long nowNanos) {
    long leftNanos = Math.min(deadlineNanos - nowNanos + pauseNanos, timeoutNanos);
    if (leftNanos < GRACE_NANOS && graces < MAX_GRACES) {
      graces++;
      leftNanos = GRACE_NANOS;
    }
    deadlineNanos = nowNanos + leftNanos;
  }

  /** Adds another timeout, because the fault may be this node's. False if it has had enough. */
  boolean extend(long nowNanos) {
    if (doubts == MAX_DOUBTS) {
      return false;
    }
    doubts++;
    deadlineNanos = nowNanos + timeoutNanos;
    return true;
  }

  /**
   * Ends the session again at a later time, because the broker could not be fenced.
   *
   * @return whether to log the failure: not the first ones, because another controller may be
   *     taking over, and then only rarely
   */
  boolean endAgain(long nanos) {
    deadlineNanos = nanos;
    refusals++;
    return refusals % REFUSALS_PER_WARNING == REFUSALS_PER_WARNING / 2;
  }
}
