package io.barnabas.cluster.telemetry;

import io.barnabas.cluster.telemetry.ClientTelemetry.ClientSubscription;
import io.barnabas.cluster.telemetry.ClientTelemetry.Push;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/**
 * The telemetry state of one client instance (KIP-714). It applies Apache Kafka's rules to throttle
 * requests that come too early. Not thread-safe.
 */
final class ClientInstance {
  /** The minimum time for which an idle client's state is kept, as in Kafka. */
  private static final long MIN_KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int KEPT_INTERVALS = 3;

  /**
   * How far in the past a new client's last request is assumed to be. It exceeds any push interval,
   * so that a first request is never throttled.
   */
  private static final long LONG_AGO_NANOS = TimeUnit.DAYS.toNanos(1);

  private final ClientSubscription subscription;

  /** The time of the client's last request that was not throttled. */
  private long lastNanos;

  /** Whether the client has sent GetTelemetrySubscriptions since its last push. */
  private boolean hasAsked;

  /**
   * Whether the last push got an error that requires the client to fetch its subscription again,
   * which is then not throttled.
   */
  private boolean mustAsk;

  private boolean isTerminating;

  ClientInstance(ClientSubscription subscription, long nowNanos) {
    this.subscription = subscription;
    lastNanos = nowNanos - LONG_AGO_NANOS;
  }

  ClientSubscription subscription() {
    return subscription;
  }

  /** Returns whether the client has been idle for so long that its state may be discarded. */
  boolean isExpired(long nowNanos) {
    return nowNanos - lastNanos > keptNanos();
  }

  /**
   * Returns how long the client's state is kept after its last request: three push intervals, but
   * at least a minute.
   */
  long keptNanos() {
    return Math.max(MIN_KEPT_NANOS, KEPT_INTERVALS * intervalNanos());
  }

  private long intervalNanos() {
    return TimeUnit.MILLISECONDS.toNanos(subscription.intervalMs());
  }

  private boolean isWithinPushInterval(long nowNanos) {
    return nowNanos - lastNanos < intervalNanos();
  }

  Errors onSubscriptionRequest(long nowNanos) {
    if (isWithinPushInterval(nowNanos) && !mustAsk) {
      return Errors.THROTTLING_QUOTA_EXCEEDED;
    }
    lastNanos = nowNanos;
    hasAsked = true;
    mustAsk = false;
    return Errors.NONE;
  }

  Errors onPush(Push push, long nowNanos) {
    Errors error = check(push, nowNanos);
    isTerminating |= push.isTerminating() && error == Errors.NONE;
    mustAsk =
        error == Errors.UNKNOWN_SUBSCRIPTION_ID || error == Errors.UNSUPPORTED_COMPRESSION_TYPE;
    return error;
  }

  private Errors check(Push push, long nowNanos) {
    if (isTerminating) {
      return Errors.INVALID_REQUEST;
    }
    // The first push after a subscription request is not throttled, because clients send it at a
    // random time, as early as half an interval later.
    if (hasAsked || !isWithinPushInterval(nowNanos)) {
      lastNanos = nowNanos;
      hasAsked = false;
    } else if (!push.isTerminating()) {
      return Errors.THROTTLING_QUOTA_EXCEEDED;
    }
    if (push.subscriptionId() != subscription.id()) {
      return Errors.UNKNOWN_SUBSCRIPTION_ID;
    } else if (!push.isCompressionSupported()) {
      return Errors.UNSUPPORTED_COMPRESSION_TYPE;
    }
    return push.isTooLarge() ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
  }
}
