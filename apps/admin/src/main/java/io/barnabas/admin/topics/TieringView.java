package io.barnabas.admin.topics;

import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.reports.tiering.TieringReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The totals of tiered storage over a set of partitions.
 *
 * @param lagBytes the size of the closed segments that are not uploaded yet
 * @param failure the failure that has lasted longest
 * @param isPartial whether partitions are missing from the sums
 */
public record TieringView(
    int partitions,
    long remoteBytes,
    long remoteSegments,
    long lagBytes,
    int failingPartitions,
    Optional<TieredPartition.Failure> failure,
    boolean isPartial) {
  public static final TieringQuery ALL = new TieringQuery(Optional.empty());

  public static final String REMEDY =
      "Check the object store, and the nodes' credentials for it. While uploads fail,"
          + " segments stay on disk, and producers go on until a disk is full."
          + " While reads fail, consumers of tiered records wait.";

  public static TieringView of(Collection<TieringReport> reports) {
    return of(
        reports.stream().flatMap(it -> it.partitions().stream()).toList(),
        reports.stream().anyMatch(TieringReport::shortened));
  }

  public static TieringView of(List<TieredPartition> all, boolean isShortened) {
    List<TieredPartition.Failure> failures =
        all.stream().flatMap(it -> it.failure().stream()).toList();
    return new TieringView(
        count(all.stream()),
        all.stream().mapToLong(TieredPartition::remoteBytes).sum(),
        all.stream().mapToLong(TieredPartition::remoteSegments).sum(),
        all.stream().mapToLong(TieredPartition::lagBytes).sum(),
        count(all.stream().filter(it -> it.failure().isPresent())),
        failures.stream().max(Comparator.comparingLong(TieredPartition.Failure::ageMs)),
        isShortened || all.stream().anyMatch(it -> it.tieredEndOffset() < 0));
  }

  private static int count(Stream<TieredPartition> reports) {
    return (int)
        reports.map(it -> new TopicPartition(it.topic(), it.partition())).distinct().count();
  }

  public String describeSizes() {
    return "The object store has %s%s in %s, and %s in closed segments wait for their upload."
        .formatted(
            isPartial ? "at least " : "",
            Amounts.bytes(remoteBytes),
            Amounts.count(remoteSegments, "segment"),
            Amounts.bytes(lagBytes));
  }

  public String describeFailure() {
    return "Tiered storage fails for %s.".formatted(Amounts.count(failingPartitions, "partition"));
  }
}
