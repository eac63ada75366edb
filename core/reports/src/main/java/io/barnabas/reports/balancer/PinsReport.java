package io.barnabas.reports.balancer;

import java.util.List;

/**
 * A page of the pinned partitions.
 *
 * @param metadataVersion of two nodes, that with the higher one has the newer metadata
 * @param selected the pins that the query selects, on all pages
 */
public record PinsReport(long metadataVersion, int selected, List<Pin> pins) {
  /**
   * A partition that an operator has placed.
   *
   * @param pinnedTo the operator's replicas
   * @param replicas those that it has or is getting; others than the operator's after healing
   */
  public record Pin(String topic, int partition, List<Integer> pinnedTo, List<Integer> replicas) {}
}
