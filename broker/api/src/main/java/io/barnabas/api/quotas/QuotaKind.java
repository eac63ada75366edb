package io.barnabas.api.quotas;

import io.barnabas.world.TokenBucket;
import java.util.concurrent.TimeUnit;

/** The kinds of quotas, with Kafka's names. */
public enum QuotaKind {
  /**
   * Limits the bytes that clients produce. A write cannot be held back, so the pause after it
   * covers the whole excess, as in Kafka. The pause is capped so that a raised quota takes effect.
   */
  PRODUCE("producer_byte_rate", "Produce", "byte_rate", 1, 86_400, 300),

  /**
   * Limits the bytes that clients fetch. If a pause was too short to cover the excess, the next
   * fetch returns no records.
   */
  FETCH("consumer_byte_rate", "Fetch", "byte_rate", 1, 86_400, 10),

  /**
   * Limits the time that this node spends on a client's requests, in percent of one thread. The
   * pauses are short, because group members must not miss their heartbeats.
   */
  REQUEST("request_percentage", "Request", "request_time", 10, 60, 1),

  /**
   * Limits the rate at which clients create and delete partitions. A single request may use more
   * than the quota allows in hours.
   */
  CONTROLLER_MUTATION(
      "controller_mutation_rate", "ControllerMutation", "mutation_rate", 11, 86_400, 10);

  private final String key;
  private final String resource;
  private final String rateName;
  private final long aheadNanos;
  private final long maxDebtNanos;
  private final long maxPauseNanos;

  QuotaKind(
      String key,
      String resource,
      String rateName,
      long aheadSeconds,
      long maxDebtSeconds,
      long maxPauseSeconds) {
    this.key = key;
    this.resource = resource;
    this.rateName = rateName;
    aheadNanos = TimeUnit.SECONDS.toNanos(aheadSeconds);
    maxDebtNanos = TimeUnit.SECONDS.toNanos(maxDebtSeconds);
    maxPauseNanos = TimeUnit.SECONDS.toNanos(maxPauseSeconds);
  }

  /** Returns the quota's configuration key, such as producer_byte_rate. */
  public String key() {
    return key;
  }

  /** The name of the limited resource in metrics. */
  public String resource() {
    return resource;
  }

  /** Returns the name of the metric that shows the clients' usage per second. */
  public String rateName() {
    return rateName;
  }

  /**
   * Returns the token bucket's parameters: the burst that is allowed, and the largest debt that is
   * remembered.
   */
  TokenBucket.Terms terms() {
    return new TokenBucket.Terms(aheadNanos, maxDebtNanos);
  }

  /**
   * Returns the longest time for which a connection is paused. Requests that the client has already
   * sent wait during the pause, and many clients time out after 30 s.
   */
  long maxPauseNanos() {
    return maxPauseNanos;
  }
}
