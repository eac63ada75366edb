package io.barnabas.reports.replicas;

import java.util.List;
import java.util.Optional;

/**
 * Losses of acknowledged records on one node. Each has a set-aside folder.
 *
 * @param total the number of losses, with those that are not listed
 * @param newest at most {@link #MAX_LISTED}, the newest first
 */
public record Losses(int total, List<Loss> newest) {
  public static final int MAX_LISTED = 100;

  /**
   * One loss of acknowledged records in a partition. Its path and its reason need Describe on the
   * cluster.
   *
   * @param timeMs when the records were set aside, by the node's clock
   * @param hasRecords whether the set-aside folder has anything to export
   * @param reason sentences on one line, which name the offsets
   */
  public record Loss(
      String topic,
      int partition,
      long timeMs,
      boolean hasRecords,
      Optional<String> path,
      Optional<String> reason) {}
}
