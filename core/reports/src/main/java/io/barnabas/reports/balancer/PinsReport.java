package io.barnabas.reports.balancer;

import java.util.List;

/**
 * A page of the pinned partitions, which the balancer must leave where an operator has placed them.
 *
 * @param metadataVersion the version of the reporting node's metadata; a higher version is newer
 * @param selected the number of pins that the query selects, on all pages
 */
public record PinsReport(long metadataVersion, int selected, List<Pin> pins) {
  /**
   * A partition that an operator has pinned to certain replicas.
   *
   * @param pinnedTo the replicas that the operator chose
   * @param replicas the replicas that it has or is getting, which differ after the balancer has
   *     replaced a lost one
   */
  public record Pin(String topic, int partition, List<Integer> pinnedTo, List<Integer> replicas) {}
}
