package io.barnabas.clusters.simulation.queues;

import io.barnabas.world.Randomness;
import java.util.Map;
import java.util.TreeMap;

/** The settings of a run's queue. A time of 0 turns its feature off. */
record QueueSettings(
    int partitions,
    int maxLocks,
    int deliveryLimit,
    int backoffMs,
    boolean exponential,
    int delayMs,
    int ttlMs,
    boolean readCommitted) {
  /** The shortest that a broker allows. */
  static final int LOCK_MS = 1_000;

  static QueueSettings random(Randomness random) {
    return new QueueSettings(
        random.nextInt(3) == 0 ? 2 : 1,
        random.nextInt(3) == 0 ? 2_000 : 100,
        2 + random.nextInt(4),
        random.nextInt(2) == 0 ? 100 + random.nextInt(500) : 0,
        random.nextInt(3) == 0,
        random.nextInt(6) == 0 ? 1 + random.nextInt(200) : 0,
        random.nextInt(4) == 0 ? 1_000 + random.nextInt(1_000) : 0,
        random.nextInt(5) == 0);
  }

  /** One partition, and a fixed back-off. */
  static QueueSettings withBackoff(int backoffMs) {
    return new QueueSettings(1, 100, 5, backoffMs, false, 0, 0, false);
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
