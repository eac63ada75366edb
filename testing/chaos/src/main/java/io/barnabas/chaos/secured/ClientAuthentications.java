package io.barnabas.chaos.secured;

import io.barnabas.chaos.check.AuthenticationWatch;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.Metric;

/**
 * The authentications of one client. The client's own metrics say how many were refused, because a
 * producer hides most refusals from its caller. Any thread.
 */
final class ClientAuthentications {
  /** The setting in which a client carries this object to the classes that it creates. */
  static final String SETTING = "chaos.logins";

  private final Password password;
  private final AuthenticationWatch watch;
  private final Totals totals;
  private final Map<String, Metric> metrics = new ConcurrentHashMap<>();

  /**
   * The authentications of all clients that have ended.
   *
   * @param first on new connections
   * @param again on open connections
   */
  record Totals(LongAdder first, LongAdder again) {
    Totals() {
      this(new LongAdder(), new LongAdder());
    }
  }

  ClientAuthentications(Password password, AuthenticationWatch watch, Totals totals) {
    this.password = password;
    this.watch = watch;
    this.totals = totals;
  }

  /** The object in a client's settings. */
  static ClientAuthentications in(Map<String, ?> settings) {
    return (ClientAuthentications) Objects.requireNonNull(settings.get(SETTING));
  }

  Password password() {
    return password;
  }

  /** Keeps a metric if it counts authentications. */
  void offer(Metric metric) {
    if (metric.metricName().name().endsWith("authentication-total")) {
      metrics.put(metric.metricName().name(), metric);
    }
  }

  /**
   * An authentication has ended. The client counts a refusal just before that, on the same thread.
   *
   * @param raced whether the authentication was unfinished and overlapped a change of the password
   */
  void loginEnded(boolean raced) {
    watch.ended(
        raced, count("failed-authentication-total") + count("failed-reauthentication-total"));
  }

  /** The client is closed. */
  void clientEnded() {
    loginEnded(false);
    totals.first().add(count("successful-authentication-total"));
    totals.again().add(count("successful-reauthentication-total"));
  }

  private long count(String name) {
    Metric metric = Objects.requireNonNull(metrics.get(name), name);
    return ((Number) metric.metricValue()).longValue();
  }
}
