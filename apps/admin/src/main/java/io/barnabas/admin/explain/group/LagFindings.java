package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.Throttling;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.LagTrend;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Why the lag of a group grows. */
final class LagFindings {
  private static final long RECENT_THROTTLE_MS = 30_000;

  /**
   * The minimum share of a topic's records that makes a partition hot. It must also get twice its
   * even share.
   */
  private static final double HOT_SHARE = 0.4;

  private static final int MAX_DETAILS = 3;

  private LagFindings() {}

  /**
   * Returns a finding if the group's lag grows although it keeps consuming, with throttling, a hot
   * partition or slow consumers as the cause.
   */
  static Optional<Finding> growingLagFinding(GroupEvidence evidence) {
    List<PartitionProgress> unread =
        evidence.partitionsWithUnreadRecords().stream()
            .filter(it -> it.partition().committed().isPresent())
            .toList();
    List<GroupView.Partition> behind = unread.stream().map(PartitionProgress::partition).toList();
    return evidence
        .group()
        .trend()
        .filter(trend -> trend.direction() == LagTrend.Direction.GROWING)
        // A job may be clearing its backlog while the longer trend still shows growth.
        .filter(_ -> !evidence.isCatchingUp())
        .filter(_ -> unread.stream().anyMatch(PartitionProgress::areCommitsBehind))
        .map(trend ->
            throttledConsumerFinding(evidence, trend)
                .or(() -> hotPartitionFinding(evidence, trend, hottest(evidence, behind)))
                .orElseGet(() -> tooSlow(evidence.group(), trend))
                .since(growingSinceMs(evidence, trend))
                .details(
                    behind.stream().limit(MAX_DETAILS).map(it -> detail(evidence, it)).toList()));
  }

  /**
   * Returns the time since which the lag has grown: that of the latest sample with the lowest lag
   * of the last hour.
   */
  private static long growingSinceMs(GroupEvidence evidence, LagTrend trend) {
    return evidence.group().samples().reversed().stream()
        .min(Comparator.comparingLong(GroupView.Sample::lag))
        .map(GroupView.Sample::timeMs)
        .orElse(evidence.nowMs() - trend.overMs());
  }

  private static String detail(GroupEvidence evidence, GroupView.Partition partition) {
    return "%s: lag %s%s, %s"
        .formatted(
            partition.id(),
            Amounts.count(partition.lag().orElse(0)),
            evidence
                .backlog(partition)
                .map(it -> ", " + GroupWords.rates(it.producedPerSecond(), it.consumedPerSecond()))
                .orElse(""),
            evidence
                .owner(partition)
                .map(it -> "owned by client " + it.client())
                .orElse("no owner"));
  }

  private static Optional<Finding> throttledConsumerFinding(
      GroupEvidence evidence, LagTrend trend) {
    for (ClientView client : evidence.clients()) {
      for (Throttling each : client.throttling()) {
        if (!each.quota().startsWith("producer")
            && evidence.nowMs() - each.lastMs() < RECENT_THROTTLE_MS) {
          String id = client.key().clientId();
          return Optional.of(
              Finding.of(GroupProblem.CONSUMER_THROTTLED, GroupWords.trend(trend))
                  .because("The quota %s throttles the client %s.".formatted(each.quota(), id))
                  .step("See the quota, and raise it.", ShellCommand.of("explain client", id)));
        }
      }
    }
    return Optional.empty();
  }

  private static GroupView.Partition hottest(
      GroupEvidence evidence, List<GroupView.Partition> behind) {
    return Collections.max(
        behind, Comparator.comparingDouble(it -> producedPerSecond(evidence, it)));
  }

  private static double producedPerSecond(GroupEvidence evidence, GroupView.Partition partition) {
    return evidence.backlog(partition).map(Backlog::producedPerSecond).orElse(0.0);
  }

  private static Optional<Finding> hotPartitionFinding(
      GroupEvidence evidence, LagTrend trend, GroupView.Partition worst) {
    List<GroupView.Partition> ofTopic =
        evidence.group().partitions().stream()
            .filter(it -> it.id().topic().equals(worst.id().topic()))
            .toList();
    // An older coordinator has no rates for partitions without a committed offset.
    if (ofTopic.stream()
        .anyMatch(it ->
            it.committed().isEmpty() && it.end().orElse(0) > 0 && evidence.backlog(it).isEmpty())) {
      return Optional.empty();
    }
    double ofBacklogs = ofTopic.stream().mapToDouble(it -> producedPerSecond(evidence, it)).sum();
    // Only partitions with lag have rates of their own, so the group's rate bounds the share.
    double share =
        producedPerSecond(evidence, worst) / Math.max(ofBacklogs, trend.producedPerSecond());
    if (share < Math.max(HOT_SHARE, Math.min(0.9, 2.0 / ofTopic.size())) || ofTopic.size() < 2) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(GroupProblem.PARTITION_SKEW, GroupWords.trend(trend))
            .because(
                "%s gets %s %% of the records, and only one member can read a partition."
                    .formatted(worst.id(), Math.round(100 * share)))
            .step(
                "Choose keys that spread the records evenly, or speed up the processing. More"
                    + " members do not help."));
  }

  private static Finding tooSlow(GroupView group, LagTrend trend) {
    long owned = group.partitions().stream().filter(it -> it.member().isPresent()).count();
    Finding finding =
        Finding.of(GroupProblem.CONSUMERS_TOO_SLOW, GroupWords.trend(trend))
            .because("The consumers process records more slowly than the producers write them.");
    return owned > group.members().size()
        ? finding.step(
            "Add members: the group has %s for %s."
                .formatted(
                    Amounts.count(group.members().size(), "member"),
                    Amounts.count(owned, "partition")))
        : finding.step("Speed up the processing, or add both partitions and consumers.");
  }
}
