package io.barnabas.admin.explain.group;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.queues.HeapLimit;
import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.reports.queues.QueuesQuery;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Where a node's heap limits the deliveries of a share group. */
final class QueueHeapFindings {
  private static final String RULE = "A group gets half of the heap that other groups leave.";

  private QueueHeapFindings() {}

  static List<Finding> of(QueueView queue) {
    return Stream.of(heapLimitFinding(false, queue), heapLimitFinding(true, queue))
        .flatMap(Optional::stream)
        .toList();
  }

  /**
   * Returns a finding for each node that lacks the heap for further sessions or share partitions of
   * the group. This needs its own query, because a share partition that was never loaded reports no
   * limit.
   */
  static List<Finding> refusals(Reports reports, String group) {
    return reports.askAll(new QueuesQuery(Optional.of(group), false)).byNode().entrySet().stream()
        .filter(each -> each.getValue().lacksHeap())
        .map(each ->
            withSteps(
                Finding.of(
                        GroupProblem.HEAP_LIMITS_DELIVERY,
                        "Node %s has no heap for further sessions or partitions of the group."
                            .formatted(each.getKey()))
                    .because(RULE)))
        .toList();
  }

  private static Optional<Finding> heapLimitFinding(boolean coordinator, QueueView queue) {
    List<QueuePartition> limited =
        queue.partitions().stream()
            .flatMap(it -> it.loaded().stream())
            .filter(
                it -> it.heapLimit().map(HeapLimit::ofCoordinator).equals(Optional.of(coordinator)))
            .toList();
    if (limited.isEmpty()) {
      return Optional.empty();
    }
    QueuePartition first = limited.getFirst();
    Finding finding =
        Finding.of(
                GroupProblem.HEAP_LIMITS_DELIVERY,
                "The heap of the %s holds back records of %s."
                    .formatted(
                        coordinator ? "share coordinator" : "partition's leader",
                        Amounts.abbreviatedList(
                            limited.stream().map(QueueHeapFindings::id).toList())))
            .because(
                "%s may have only %s. %s"
                    .formatted(
                        id(first),
                        Amounts.count(
                            first.heapLimit().orElseThrow().records(), "unfinished record"),
                        RULE));
    return Optional.of(withSteps(finding));
  }

  private static Finding withSteps(Finding finding) {
    return finding
        .step(
            "Finish the records that back off or wait for dead letters, in this group or in"
                + " others. Delete the share groups that are no longer used.",
            ShellCommand.of("groups list"))
        .step("Or give the brokers a larger heap (-Xmx in BARNABAS_JVM_OPTIONS).");
  }

  private static TopicPartition id(QueuePartition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }
}
