package io.barnabas.cluster.telemetry;

import io.barnabas.cluster.telemetry.ClientTelemetry.Push;
import io.barnabas.cluster.telemetry.ClientTelemetry.Wanted;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/**
 * A client's state between two requests for telemetry. It refuses requests that come too early, by
 * Apache Kafka's rules. For one thread at a time.
 */
final class ClientInstance {
  /** Kafka forgets a client no earlier. */
  private static final long LEAST_KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int KEPT_INTERVALS = 3;

  /** More than any interval, so that a first request is never too early. */
  private static final long LONG_AGO_NANOS = TimeUnit.DAYS.toNanos(1);

  private final Wanted wanted;

  /** The time of the last request that was not early. */
  private long lastNanos;

  /** Whether the client has asked since its last push. */
  private boolean hasAsked;

  /** Whether the last push got an error after which the client must ask again at once. */
  private boolean mustAsk;

  private boolean isTerminating;

  ClientInstance(Wanted wanted, long nowNanos) {
    this.wanted = wanted;
    lastNanos = nowNanos - LONG_AGO_NANOS;
  }

  Wanted wanted() {
    return wanted;
  }

  /** Whether the node may forget the client. */
  boolean isGone(long nowNanos) {
    return nowNanos - lastNanos > keptNanos();
  }

  /** For how long the client counts as running after a request. */
  long keptNanos() {
    return Math.max(LEAST_KEPT_NANOS, KEPT_INTERVALS * intervalNanos());
  }

  private long intervalNanos() {
    return TimeUnit.MILLISECONDS.toNanos(wanted.intervalMs());
  }

  private boolean isEarly(long nowNanos) {
    return nowNanos - lastNanos < intervalNanos();
  }

  Errors asks(long nowNanos) {
    if (isEarly(nowNanos) && !mustAsk) {
      return Errors.THROTTLING_QUOTA_EXCEEDED;
    }
    lastNanos = nowNanos;
    hasAsked = true;
    mustAsk = false;
    return Errors.NONE;
  }

  Errors pushes(Push push, long nowNanos) {
    Errors error = check(push, nowNanos);
    isTerminating = push.isTerminating();
    mustAsk =
        error == Errors.UNKNOWN_SUBSCRIPTION_ID || error == Errors.UNSUPPORTED_COMPRESSION_TYPE;
    return error;
  }

  private Errors check(Push push, long nowNanos) {
    if (isTerminating) {
      return Errors.INVALID_REQUEST;
    }
    // Clients send their first push at a random time, half an interval or more after asking.
    if (hasAsked || !isEarly(nowNanos)) {
      lastNanos = nowNanos;
      hasAsked = false;
    } else if (!push.isTerminating()) {
      return Errors.THROTTLING_QUOTA_EXCEEDED;
    }
    if (push.subscriptionId() != wanted.id()) {
      return Errors.UNKNOWN_SUBSCRIPTION_ID;
    } else if (!push.isPackingKnown()) {
      return Errors.UNSUPPORTED_COMPRESSION_TYPE;
    }
    return push.isTooLarge() ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
  }
}
