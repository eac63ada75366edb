package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.Choices;
import io.barnabas.clusters.simulation.Simulation;
import java.util.Map;
import java.util.TreeMap;

/** The settings of a run's queue. A time of 0 turns its feature off. */
public record QueueSettings(
    int maxLocks,
    int deliveryLimit,
    int backoffMs,
    boolean exponential,
    int delayMs,
    int ttlMs,
    boolean readCommitted) {
  /** The shortest that a broker allows. */
  public static final int LOCK_MS = 1_000;

  static QueueSettings of(Simulation run) {
    Choices plan = run.plan();
    return new QueueSettings(
        plan.has("many locks", 33) ? 2_000 : 100,
        2 + run.below(4),
        plan.has("back-offs", 50) ? 100 + run.below(500) : 0,
        run.below(3) == 0,
        plan.has("delayed jobs", 16) ? 1 + run.below(200) : 0,
        plan.has("expiring jobs", 25) ? 1_000 + run.below(1_000) : 0,
        plan.has("committed jobs", 45));
  }

  /** With a fixed back-off. */
  static QueueSettings withBackoff(int backoffMs) {
    return new QueueSettings(100, 5, backoffMs, false, 0, 0, false);
  }

  private int maxBackoffMs() {
    return exponential ? 2 * backoffMs : backoffMs;
  }

  /** The back-off after a delivery, less its jitter and the wall clock's rounding. */
  long leastBackoffMs(int deliveryCount) {
    return (deliveryCount == 1 ? backoffMs : maxBackoffMs()) * 4L / 5 - 2;
  }

  Map<String, String> ofGroup() {
    Map<String, String> all = new TreeMap<>();
    all.put("share.auto.offset.reset", "earliest");
    all.put("share.partition.max.record.locks", "" + maxLocks);
    all.put("share.delivery.count.limit", "" + deliveryLimit);
    all.put("share.isolation.level", readCommitted ? "read_committed" : "read_uncommitted");
    all.put("errors.deadletterqueue.topic.name", QueueCluster.DEAD_LETTERS);
    all.put("errors.deadletterqueue.copy.record.enable", "true");
    if (backoffMs > 0) {
      all.put("share.release.backoff.mode", exponential ? "exponential" : "fixed");
      all.put("share.release.backoff.ms", "" + backoffMs);
      all.put("share.release.backoff.max.ms", "" + maxBackoffMs());
    }
    if (delayMs > 0) {
      all.put("share.delivery.delay.ms", "" + delayMs);
    }
    if (ttlMs > 0) {
      all.put("share.record.ttl.ms", "" + ttlMs);
    }
    return all;
  }
}
