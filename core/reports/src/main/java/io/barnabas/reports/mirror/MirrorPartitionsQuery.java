package io.barnabas.reports.mirror;

import io.barnabas.reports.Query;
import java.util.List;
import java.util.Optional;

/**
 * Asks for a page of the read-only mirrored partitions that a node leads. Needs Describe on the
 * cluster, and omits topics that the caller may not describe.
 *
 * @param isWorstFirst orders by errors, open transactions and lag, instead of by name
 * @param from how many partitions are skipped
 */
public record MirrorPartitionsQuery(
    Optional<String> mirror, Optional<String> topic, boolean isWorstFirst, int from, int limit)
    implements Query<MirrorPartitionsQuery.Page> {
  /**
   * One page of mirrored partitions. It may be shorter than the query's limit.
   *
   * @param total the number of partitions on all pages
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
