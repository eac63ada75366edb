package io.barnabas.reports.node;

import java.util.List;
import java.util.OptionalDouble;

/**
 * A node's samples of traffic and latency, oldest first. They are kept only in memory, so a restart
 * loses them.
 */
public record SamplesReport(int intervalMs, List<Sample> samples) {
  /**
   * A node's traffic and latencies in one sampling interval. A latency is empty if there were no
   * such requests, and may be up to a quarter too high.
   *
   * @param timeMs the end of the interval
   * @param errorsPerSecond the rate of error codes in responses
   * @param fetchP50Ms the median time of consumers' fetches, including their wait for records
   * @param bytes the total size of the node's replicas
   * @param underReplicated the number of under-replicated partitions that the node leads
   */
  public record Sample(
      long timeMs,
      double bytesInPerSecond,
      double bytesOutPerSecond,
      double recordsInPerSecond,
      double requestsPerSecond,
      double errorsPerSecond,
      OptionalDouble produceP50Ms,
      OptionalDouble produceP99Ms,
      OptionalDouble fetchP50Ms,
      OptionalDouble fetchP99Ms,
      long bytes,
      int underReplicated) {}
}
