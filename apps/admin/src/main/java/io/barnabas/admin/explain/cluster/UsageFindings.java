package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskReport.TopicUsage;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.node.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Builds the findings about a node's disk usage and traffic. */
final class UsageFindings {
  static final int MAX_NAMED = 3;

  /**
   * The minimum time over which a disk's growth must be measured before it causes a warning. A
   * short burst predicts little.
   */
  private static final long MIN_WINDOW_MS = Duration.ofMinutes(5).toMillis();

  private static final long SOON_MS = Duration.ofHours(6).toMillis();

  /** A forecast that a disk becomes full is not shown if that is further away than this. */
  private static final long HORIZON_MS = Duration.ofDays(30).toMillis();

  private UsageFindings() {}

  /**
   * Returns a finding on a disk's usage: a warning if the disk will soon be full, and otherwise a
   * note.
   */
  static Finding disk(int node, DiskReport disk) {
    String what =
        "%s on node %s has %s in %s%s."
            .formatted(
                disk.directory(),
                node,
                Amounts.bytes(disk.bytes()),
                Amounts.count(disk.replicas(), "replica"),
                disk.usableBytes().isPresent() && disk.totalBytes().isPresent()
                    ? "; its disk has %s of %s free"
                        .formatted(
                            Amounts.bytes(disk.usableBytes().getAsLong()),
                            Amounts.bytes(disk.totalBytes().getAsLong()))
                    : "");
    if (!fillsSoon(disk)) {
      return Finding.of(ClusterCause.DISK_USAGE, what)
          .details(
              Stream.concat(describeTopicUsage(disk).stream(), forecast(disk).stream()).toList());
    }
    Finding finding =
        Finding.of(
                ClusterCause.DISK_FILLING,
                "The disk of %s on node %s is filling up.".formatted(disk.directory(), node))
            .because(forecast(disk).orElseThrow())
            .details(describeTopicUsage(disk));
    return withTopic(finding, "fastest growing", disk.fastestGrowing());
  }

  static Optional<Finding> strays(int node, DiskReport disk) {
    return disk.strays()
        .map(strays ->
            Finding.of(
                    ClusterCause.STRAY_FOLDERS,
                    "%s on node %s has %s with %s."
                        .formatted(
                            disk.directory(),
                            node,
                            Amounts.count(strays.folders(), "stray folder"),
                            Amounts.bytes(strays.bytes())))
                .onNode(OptionalInt.of(node))
                .because(
                    "When the node started, the cluster did not have these replicas on it."
                        + " Their topics were deleted or they were moved while it was away, or"
                        + " the metadata was lost.")
                .details(strays.some())
                .step(
                    "The node deletes folders that end in -obsolete-stray by itself, once all"
                        + " replicas of their partitions are in sync.")
                .step(
                    "If the others are not needed, delete the folders that end in -stray. The"
                        + " node does not use them, and may go on running.")
                .step("Otherwise 'barnabas strays --help' says how to get the topics back."));
  }

  static boolean fillsSoon(DiskReport disk) {
    return disk.state() == DiskState.OK
        && disk.windowMs() >= MIN_WINDOW_MS
        && disk.untilFullMs().orElse(Long.MAX_VALUE) < SOON_MS;
  }

  /**
   * Adds to a finding about a full disk what takes the space: the largest topics, or files other
   * than replicas.
   */
  static Finding withUsage(Finding finding, DiskReport disk) {
    long others = disk.totalBytes().orElse(0) - disk.usableBytes().orElse(0) - disk.bytes();
    Finding detailed = finding.details(describeTopicUsage(disk));
    return others > disk.bytes()
        ? detailed.because(
            "The replicas in this directory take only %s. Other files and reserved blocks take %s."
                .formatted(Amounts.bytes(disk.bytes()), Amounts.bytes(others)))
        : withTopic(detailed, "largest", disk.largest());
  }

  private static Finding withTopic(Finding finding, String which, List<TopicUsage> topics) {
    return topics.isEmpty()
        ? finding
        : finding.step(
            "See what keeps the records of the %s topic.".formatted(which),
            ShellCommand.of("explain topic", topics.getFirst().topic()));
  }

  private static Optional<String> forecast(DiskReport disk) {
    return disk.untilFullMs().stream()
        .filter(untilMs -> untilMs < HORIZON_MS)
        .mapToObj(untilMs ->
            ("It grew by %s in the last %s. At that rate, and unless retention frees"
                    + " space, the disk is full in %s.")
                .formatted(
                    Amounts.rate(disk.growthBytesPerSecond()),
                    Amounts.duration(disk.windowMs()),
                    Amounts.duration(untilMs)))
        .findFirst();
  }

  /** Returns a line for each of the largest topics on a disk, and for the fastest growing topic. */
  private static List<String> describeTopicUsage(DiskReport disk) {
    return Stream.concat(
            disk.largest().stream().limit(MAX_NAMED), disk.fastestGrowing().stream().limit(1))
        .distinct()
        .filter(each -> each.bytes() > 0)
        .map(each ->
            "Topic %s has %s%s."
                .formatted(
                    each.topic(),
                    Amounts.bytes(each.bytes()),
                    each.growthBytesPerSecond() >= 1
                        ? ", and grows by " + Amounts.rate(each.growthBytesPerSecond())
                        : ""))
        .toList();
  }

  /**
   * Returns a note on a node's traffic with its busiest topics and clients, or empty if there is no
   * traffic.
   *
   * @param clients the busiest first
   */
  static Optional<Finding> nodeLoadFinding(
      int node, NodeReport report, List<ClientReport> clients) {
    if (report.rates().bytesInPerSecond() + report.rates().bytesOutPerSecond() < 1) {
      return Optional.empty();
    }
    List<String> details = new ArrayList<>();
    for (NodeReport.TopicRates topic : report.busiest().stream().limit(MAX_NAMED).toList()) {
      details.add(
          "Topic %s: %s."
              .formatted(
                  topic.topic(),
                  traffic(topic.rates().bytesInPerSecond(), topic.rates().bytesOutPerSecond())));
    }
    List<ClientReport> busy =
        clients.stream().filter(each -> each.rates().bytesPerSecond() >= 1).toList();
    for (ClientReport client : busy) {
      details.add(
          "Client '%s' (%s at %s): %s, %s/s."
              .formatted(
                  client.key().clientId(),
                  client.key().principal(),
                  client.key().host(),
                  traffic(client.rates().bytesInPerSecond(), client.rates().bytesOutPerSecond()),
                  Amounts.count(Math.round(client.rates().requestsPerSecond()), "request")));
    }
    Finding finding =
        Finding.of(
                ClusterCause.NODE_LOAD,
                "In the last seconds, the clients of node %s moved %s."
                    .formatted(
                        node,
                        traffic(
                            report.rates().bytesInPerSecond(), report.rates().bytesOutPerSecond())))
            .details(details);
    return Optional.of(
        busy.isEmpty()
            ? finding
            : finding.step(
                "See the busiest client.",
                ShellCommand.of("explain client", busy.getFirst().key().clientId())));
  }

  private static String traffic(double bytesInPerSecond, double bytesOutPerSecond) {
    return "%s in and %s out"
        .formatted(Amounts.rate(bytesInPerSecond), Amounts.rate(bytesOutPerSecond));
  }
}
