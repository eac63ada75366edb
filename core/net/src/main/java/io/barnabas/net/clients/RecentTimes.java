package io.barnabas.net.clients;

import io.barnabas.reports.clients.RequestTimes;

/**
 * Breaks down the recent latency of one client's Produce or Fetch requests into handling, waiting,
 * sending and throttling. Not thread-safe.
 */
final class RecentTimes {
  private static final double MILLISECOND_NANOS = 1e6;

  private static final int REQUESTS = 0;
  private static final int LOCAL = 1;
  private static final int WAIT = 2;
  private static final int SEND = 3;
  private static final int THROTTLE = 4;
  private static final int SAMPLED_DISK = 5;
  private static final int SAMPLED_REPLICAS = 6;

  private final RecentSums sums;
  private long lastNanos;

  RecentTimes(long nowNanos) {
    sums = new RecentSums(SAMPLED_REPLICAS + 1, nowNanos);
    lastNanos = nowNanos;
  }

  void add(long nowNanos, long localNanos, long waitNanos, long sendNanos, long throttleNanos) {
    lastNanos = nowNanos;
    sums.add(nowNanos, REQUESTS, 1);
    sums.add(nowNanos, LOCAL, localNanos);
    sums.add(nowNanos, WAIT, waitNanos);
    sums.add(nowNanos, SEND, sendNanos);
    sums.add(nowNanos, THROTTLE, throttleNanos);
  }

  void addSample(long nowNanos, long diskNanos, long replicasNanos) {
    sums.add(nowNanos, SAMPLED_DISK, diskNanos);
    sums.add(nowNanos, SAMPLED_REPLICAS, replicasNanos);
  }

  /**
   * Reports the average times of Produce requests. Their waiting time is split between disk and
   * replication in the same ratio as in the sampled writes. Writes that wait for no follower are
   * not sampled.
   */
  RequestTimes reportProduceTimes(ClockReading now) {
    long sampled = sums.sum(SAMPLED_DISK) + sums.sum(SAMPLED_REPLICAS);
    double replicasMs =
        sampled == 0 ? 0 : averageMs(WAIT) * (double) sums.sum(SAMPLED_REPLICAS) / (double) sampled;
    return report(now, averageMs(WAIT) - replicasMs, replicasMs, 0);
  }

  RequestTimes reportFetchTimes(ClockReading now) {
    return report(now, 0, 0, averageMs(WAIT));
  }

  private RequestTimes report(
      ClockReading now, double diskMs, double replicasMs, double recordsMs) {
    return new RequestTimes(
        sums.sum(REQUESTS),
        now.wallMsOf(lastNanos),
        averageMs(LOCAL),
        diskMs,
        replicasMs,
        recordsMs,
        averageMs(SEND),
        averageMs(THROTTLE));
  }

  private double averageMs(int index) {
    return (double) sums.sum(index) / (double) Math.max(1, sums.sum(REQUESTS)) / MILLISECOND_NANOS;
  }
}
