package io.barnabas.reports.mirror;

import io.barnabas.reports.Query;
import java.util.List;
import java.util.Optional;

/**
 * Asks for a page of the copying and sealed partitions that a node leads. Needs Describe on the
 * cluster, and leaves out hidden topics.
 *
 * @param isWorstFirst orders by errors, open transactions and lag, instead of by name
 * @param from how many are skipped
 */
public record MirrorPartitionsQuery(
    Optional<String> mirror, Optional<String> topic, boolean isWorstFirst, int from, int limit)
    implements Query<MirrorPartitionsQuery.Page> {
  /**
   * The page may be shorter than the limit.
   *
   * @param total in all pages
   */
  public record Page(List<MirrorPartition> partitions, int total) {
    public Page {
      partitions = List.copyOf(partitions);
    }
  }

  public MirrorPartitionsQuery {
    if (from < 0 || limit < 0) {
      throw new IllegalArgumentException("A page's start and limit are 0 or more.");
    }
  }
}
