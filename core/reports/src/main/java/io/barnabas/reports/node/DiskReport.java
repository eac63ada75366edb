package io.barnabas.reports.node;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state, usage and growth of a data directory and its disk.
 *
 * @param bytes the total size of its replicas
 * @param growthBytesPerSecond the growth of its replicas, net of deletions, over {@code windowMs}
 * @param windowMs 5 to 10 minutes, or less after a start; 0 if no growth is known yet
 * @param untilFullMs the time until the disk is full at that growth; empty if the replicas do not
 *     grow
 * @param strays the folders of unassigned replicas; empty if there are none
 */
public record DiskReport(
    String directory,
    DiskState state,
    Optional<String> failure,
    boolean isCordoned,
    OptionalLong totalBytes,
    OptionalLong usableBytes,
    int replicas,
    long bytes,
    double growthBytesPerSecond,
    long windowMs,
    OptionalLong untilFullMs,
    List<TopicUsage> largest,
    List<TopicUsage> fastestGrowing,
    Optional<Strays> strays) {
  /**
   * The partition folders in a data directory that the cluster metadata did not assign to the node
   * when it started.
   *
   * @param some a few of their names
   */
  public record Strays(int folders, long bytes, List<String> some) {}

  public record TopicUsage(String topic, long bytes, double growthBytesPerSecond) {}
}
