package io.barnabas.api.quotas;

import io.barnabas.world.TokenBucket;
import java.util.concurrent.TimeUnit;

/** The kinds of quotas, with Kafka's names. */
public enum QuotaKind {
  /**
   * Bytes of records that clients write. A write cannot be held back, so the pause after it lasts
   * for the whole debt, as in Kafka. Its bound lets a raised quota take effect.
   */
  PRODUCE("producer_byte_rate", "Produce", "byte_rate", 1, 86_400, 300),

  /** Bytes of records that clients read. If a pause is too short, the next fetch gets none. */
  FETCH("consumer_byte_rate", "Fetch", "byte_rate", 1, 86_400, 10),

  /**
   * The time for which threads of this node work for clients, in percent of one thread. The pauses
   * are short, because members of groups must not miss their heartbeats.
   */
  REQUEST("request_percentage", "Request", "request_time", 10, 60, 1),

  /** Created and deleted partitions. A single request may take more than a quota gives in hours. */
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

  /** The name under which the cluster keeps such quotas. */
  public String key() {
    return key;
  }

  /** The name of the limited resource in metrics. */
  public String resource() {
    return resource;
  }

  /** The name of the metric that shows how much clients take in a second. */
  public String rateName() {
    return rateName;
  }

  /** How far clients may go beyond their quota for a moment. */
  TokenBucket.Terms terms() {
    return new TokenBucket.Terms(aheadNanos, maxDebtNanos);
  }

  /**
   * The longest pause of a connection. Requests that the client sent before it heard of the pause
   * wait for its end, and many clients give up after 30 s.
   */
  long maxPauseNanos() {
    return maxPauseNanos;
  }
}
