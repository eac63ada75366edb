package io.barnabas.admin.topics;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.reports.replicas.RetentionQuery;
import io.barnabas.reports.replicas.RetentionReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * What keeps the oldest records of a topic's partitions from being deleted, the largest partition
 * first. The leaders report this, so a partition without one is left out.
 *
 * @param omitted how many smaller partitions are left out
 */
public record RetentionView(
    long timeMs, List<PartitionRetention> partitions, int omitted, List<MissingNode> missing) {
  private static final int MAX_PARTITIONS = 200;

  /**
   * Reads the retention state of a topic's partitions from all brokers.
   *
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static RetentionView read(Reports reports, RetentionQuery query) {
    Responses<RetentionReport> responses = reports.askAll(query);
    long timeMs = responses.firstOrThrow().timeMs();
    Collection<RetentionReport> all = responses.byNode().values();
    List<PartitionRetention> largest =
        all.stream()
            .flatMap(each -> each.partitions().stream())
            .sorted(
                Comparator.comparingLong(PartitionRetention::bytes)
                    .reversed()
                    .thenComparingInt(PartitionRetention::partition))
            .limit(MAX_PARTITIONS)
            .toList();
    int total = all.stream().mapToInt(each -> each.partitions().size() + each.omitted()).sum();
    return new RetentionView(timeMs, largest, total - largest.size(), responses.missing());
  }
}
