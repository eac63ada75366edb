package io.barnabas.reports.node;

import java.util.List;
import java.util.OptionalDouble;

/** A node's samples, oldest first. A restart loses them. */
public record SamplesReport(int intervalMs, List<Sample> samples) {
  /**
   * One interval. A latency is empty without such requests, and at most a quarter too high.
   *
   * @param timeMs the end of the interval
   * @param errorsPerSecond error codes in responses
   * @param fetchP50Ms of consumers' fetches, with their wait for records
   * @param bytes of all replicas
   * @param underReplicated among the partitions that the node leads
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
