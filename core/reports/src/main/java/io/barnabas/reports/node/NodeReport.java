package io.barnabas.reports.node;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The state of a node. It names only the topics that the caller may describe.
 *
 * @param version the Barnabas version; empty from an older release, or if the node runs unpackaged
 *     classes
 * @param busiest the topics with the most bytes in and out on this node
 * @param heap the use of the heap shares that can borrow from each other; empty from a node of an
 *     earlier release
 * @param overriddenSettings empty from a node of an earlier release, or if the caller lacks
 *     DescribeConfigs on the cluster
 */
public record NodeReport(
    long timeMs,
    long startedMs,
    Optional<String> version,
    Cluster cluster,
    Rates rates,
    List<TopicRates> busiest,
    List<DiskReport> disks,
    List<HeapUse> heap,
    List<OverriddenSetting> overriddenSettings) {
  /**
   * A setting for which the cluster metadata has another value than the node was started with.
   *
   * @param isOfAllNodes whether the metadata's value is for all nodes, and not only for this one
   */
  public record OverriddenSetting(
      String name, String value, String atStart, boolean isOfAllNodes) {}

  /**
   * A summary of the cluster, according to the reporting node's metadata.
   *
   * @param metadataVersion the version of that metadata; a higher version is newer
   * @param assignments the counts of leaders and replicas for each node that has replicas
   */
  public record Cluster(
      String id,
      long metadataVersion,
      OptionalInt activeController,
      Set<Integer> fencedBrokers,
      int topics,
      PartitionCounts partitions,
      List<Assignment> assignments) {}

  /** How many partitions a node leads, and how many replicas it is assigned. */
  public record Assignment(int node, int leads, int replicas) {}

  public record TopicRates(String topic, Rates rates) {}
}
