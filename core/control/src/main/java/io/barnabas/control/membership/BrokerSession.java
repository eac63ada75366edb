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
  /**
   * The extra time that a broker gets before its session ends: enough for the controller to read
   * heartbeats that have already arrived, or for the broker to open a new connection.
   */
  static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /**
   * The maximum number of grace periods that a session gets between two heartbeats for pauses of
   * the controller. Without a limit, a controller whose threads are always late would never fence a
   * broker.
   */
  private static final int MAX_GRACES = 5;

  /**
   * How many times a session may be extended by a whole timeout because most brokers are late at
   * once. With the default timeout, the extended session lasts as long as a session in Kafka.
   */
  private static final int MAX_EXTENSIONS = 2;

  private static final int REFUSALS_PER_WARNING = 100;

  private final long epoch;
  private final long timeoutNanos;

  /** The time of the last heartbeat, or of the session's beginning. */
  private long lastHeartbeatNanos;

  private long deadlineNanos;
  private OptionalLong connection = OptionalLong.empty();
  private Cause.Type cause = Cause.Type.SESSION_TIMEOUT;
  private Optional<InetSocketAddress> address = Optional.empty();
  private boolean heard;
  private boolean disconnected;
  private int graces;
  private int extensions;
  private int refusals;

  /**
   * Begins a session for the broker registration with this epoch.
   *
   * @param timeoutNanos the time without a heartbeat after which the session ends
   */
  BrokerSession(long epoch, long nowNanos, long timeoutNanos) {
    this.epoch = epoch;
    this.timeoutNanos = timeoutNanos;
    lastHeartbeatNanos = nowNanos;
    deadlineNanos = nowNanos + timeoutNanos;
  }

  long epoch() {
    return epoch;
  }

  /** Returns the time at which the session ends unless a heartbeat arrives. */
  long deadlineNanos() {
    return deadlineNanos;
  }

  boolean hasEnded(long nowNanos) {
    return deadlineNanos - nowNanos <= 0;
  }

  /** Returns the cause to record when the broker is fenced at the end of this session. */
  Cause cause(int broker) {
    long silentNanos = cause == Cause.Type.SESSION_TIMEOUT ? (1 + extensions) * timeoutNanos : 0;
    return Cause.of(cause, broker, TimeUnit.NANOSECONDS.toMillis(silentNanos), 0);
  }

  /**
   * Returns the address at which the broker accepts this node's connections, or empty while that is
   * not known.
   */
  Optional<InetSocketAddress> address() {
    return address;
  }

  void setProbeAddress(InetSocketAddress found) {
    address = Optional.of(found);
  }

  boolean hasReceivedHeartbeat() {
    return heard;
  }

  /**
   * Returns whether the broker's process may have ended: it has sent no heartbeat in this session,
   * or has disconnected since its last heartbeat.
   */
  boolean isDisconnectedOrNeverConnected() {
    return !heard || disconnected;
  }

  /**
   * Returns whether the broker has disconnected, or has sent no heartbeat at all although the
   * session is at least {@code nanos} old.
   */
  boolean isPresumedGoneAfter(long nanos, long nowNanos) {
    return disconnected || (!heard && nowNanos - lastHeartbeatNanos >= nanos);
  }

  /**
   * Returns whether the broker has sent no heartbeat for half of the session timeout, with no proof
   * that its process has ended.
   */
  boolean isLate(long nowNanos) {
    return cause == Cause.Type.SESSION_TIMEOUT && nowNanos - lastHeartbeatNanos > timeoutNanos / 2;
  }

  /**
   * Records a heartbeat, which renews the session for a full timeout.
   *
   * @param by the ID of the heartbeat's connection; empty if the broker is this node
   */
  void recordHeartbeat(OptionalLong by, long nowNanos) {
    // A heartbeat may be read late from a connection that the broker has replaced.
    if (by.orElse(-1) > connection.orElse(-1)) {
      connection = by;
    }
    heard = true;
    disconnected = false;
    graces = 0;
    extensions = 0;
    cause = Cause.Type.SESSION_TIMEOUT;
    lastHeartbeatNanos = nowNanos;
    deadlineNanos = nowNanos + timeoutNanos;
  }

  /**
   * Records that a connection has closed, and returns whether it was this broker's newest heartbeat
   * connection.
   */
  boolean disconnect(long connectionId) {
    boolean isOwn = connection.equals(OptionalLong.of(connectionId));
    disconnected |= isOwn;
    return isOwn;
  }

  /**
   * Moves the session's deadline forward to the given time, with the given cause. Returns false and
   * changes nothing if the session ends by that time anyway.
   */
  boolean endBy(long nanos, Cause.Type reason) {
    if (deadlineNanos - nanos <= 0) {
      return false;
    }
    cause = reason;
    deadlineNanos = nanos;
    return true;
  }

  /**
   * Postpones the session's deadline by a pause of this node that has just ended, during which no
   * heartbeats could be read.
   */
  void extendForControllerPause(long pauseNanos, long nowNanos) {
    long leftNanos = Math.min(deadlineNanos - nowNanos + pauseNanos, timeoutNanos);
    if (leftNanos < GRACE_NANOS && graces < MAX_GRACES) {
      graces++;
      leftNanos = GRACE_NANOS;
    }
    deadlineNanos = nowNanos + leftNanos;
  }

  /**
   * Extends the session by another timeout, because the missing heartbeats may be this controller's
   * fault. Returns false if the session has already been extended the maximum number of times.
   */
  boolean extend(long nowNanos) {
    if (extensions == MAX_EXTENSIONS) {
      return false;
    }
    extensions++;
    deadlineNanos = nowNanos + timeoutNanos;
    return true;
  }

  /**
   * Sets a new deadline after a failed attempt to fence the broker, so that the attempt is
   * repeated.
   *
   * @return whether to log the failure. The first failures are not logged, because another
   *     controller may be taking over, and later ones only rarely
   */
  boolean scheduleFencingRetry(long nanos) {
    deadlineNanos = nanos;
    refusals++;
    return refusals % REFUSALS_PER_WARNING == REFUSALS_PER_WARNING / 2;
  }
}
