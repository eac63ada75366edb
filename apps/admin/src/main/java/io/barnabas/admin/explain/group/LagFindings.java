package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.clients.Throttling;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.LagTrend;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Why a partition is stuck, and why the lag of a group grows. */
final class LagFindings {
  /** Twice the commit interval of Kafka Streams. */
  private static final long STUCK_MS = 60_000;

  /** A member that commits so long after an offset has stopped has left that partition behind. */
  private static final long LEFT_BEHIND_MS = 15_000;

  /** A member that keeps up commits its records sooner. */
  private static final long BEHIND_MS = 10_000;

  private static final long RECENT_FETCH_MS = 10_000;
  private static final long RECENT_THROTTLE_MS = 30_000;

  /** A partition is hot if it gets this share of the records, and twice its even share. */
  private static final double HOT_SHARE = 0.4;

  private static final int MAX_DETAILS = 3;

  private LagFindings() {}

  /** The partitions whose owner does not advance them. */
  static Optional<Finding> stuck(GroupEvidence evidence) {
    Set<String> busy = busyMembers(evidence);
    List<GroupView.Partition> stuck =
        byLag(evidence).stream()
            .filter(each -> each.member().filter(busy::contains).isEmpty())
            .filter(each -> stuckSinceMs(evidence, each).isPresent())
            .toList();
    if (stuck.isEmpty()) {
      return Optional.empty();
    }
    GroupView.Partition worst = stuck.getFirst();
    GroupView.Member owner = evidence.owner(worst).orElseThrow();
    long committed = worst.committed().orElseThrow();
    return Optional.of(
        Finding.of(
                GroupProblem.PARTITION_STUCK,
                "%s is stuck at offset %s, with %s to read.%s"
                    .formatted(
                        worst.id(),
                        committed,
                        Amounts.count(worst.lag().orElse(0), "record"),
                        stuck.size() == 1
                            ? ""
                            : " Also stuck: %s."
                                .formatted(
                                    Amounts.some(
                                        stuck.stream()
                                            .skip(1)
                                            .map(GroupView.Partition::id)
                                            .toList()))))
            .since(stuckSinceMs(evidence, worst))
            .because(
                "Its owner, %s, %s".formatted(GroupWords.name(owner), behavior(evidence, worst)))
            .details(
                List.of(
                    "Last heartbeat: %s. Last fetch: %s. Last commit: %s."
                        .formatted(
                            ago(evidence, owner.lastHeartbeatMs()),
                            ago(
                                evidence,
                                evidence.fetch(worst).stream()
                                    .mapToLong(PartitionFetch::lastMs)
                                    .findAny()),
                            ago(evidence, worst.lastCommitMs()))))
            .step(
                "Read that consumer's log, and look at the record at which it stopped.",
                ShellCommand.of("consume", worst.id().topic())
                    .option("--partition", worst.id().partition())
                    .option("--from", committed)
                    .option("--max", 1)));
  }

  private static OptionalLong stuckSinceMs(GroupEvidence evidence, GroupView.Partition partition) {
    Optional<GroupView.Member> owner = evidence.owner(partition);
    Optional<Backlog> backlog =
        evidence
            .backlog(partition)
            .filter(it -> partition.committed().equals(OptionalLong.of(it.offset())));
    if (owner.isEmpty() || backlog.isEmpty()) {
      return OptionalLong.empty();
    }
    long sinceMs = backlog.get().sinceMs();
    // A new owner needs time for its first commit.
    long ownedMs =
        evidence.group().rebalances().stream()
            .findFirst()
            .map(it -> it.timeMs() + it.durationMs().orElse(0))
            .orElse(0L);
    long fromMs = Math.max(sinceMs, ownedMs);
    boolean isStuck =
        evidence.nowMs() - fromMs >= STUCK_MS
            || owner.get().lastCommitMs().orElse(0) - fromMs >= LEFT_BEHIND_MS;
    return isStuck ? OptionalLong.of(sinceMs) : OptionalLong.empty();
  }

  /** A slow consumer works through one partition's fetch at a time, while its others wait. */
  private static Set<String> busyMembers(GroupEvidence evidence) {
    return evidence.group().partitions().stream()
        .filter(each -> each.lagMs().orElse(0) >= BEHIND_MS)
        .filter(
            each -> evidence.backlog(each).filter(it -> isMoving(evidence, each, it)).isPresent())
        .flatMap(each -> each.member().stream())
        .collect(Collectors.toSet());
  }

  private static boolean isMoving(
      GroupEvidence evidence, GroupView.Partition partition, Backlog backlog) {
    return partition.committed().orElse(0) > backlog.offset()
        || (backlog.consumedPerSecond() > 0 && evidence.nowMs() - backlog.sinceMs() < STUCK_MS);
  }

  private static String behavior(GroupEvidence evidence, GroupView.Partition partition) {
    Optional<PartitionFetch> fetch = evidence.fetch(partition);
    if (fetch.isEmpty()) {
      return "commits no progress there, and no leader reports a fetch of it.";
    }
    long offset = fetch.get().offset();
    boolean isRecent = evidence.nowMs() - fetch.get().lastMs() < RECENT_FETCH_MS;
    if (!isRecent && !(fetch.get().wasAtEnd() && offset >= partition.end().orElse(0))) {
      return "has stopped fetching it. It has paused the partition, or its processing is blocked.";
    }
    return offset > partition.committed().orElse(0)
        ? "has fetched up to offset %s, but commits no progress.".formatted(offset)
        : "fetches the same offset again and again, as after a record that it cannot process.";
  }

  private static String ago(GroupEvidence evidence, OptionalLong timeMs) {
    return timeMs.isEmpty()
        ? "unknown"
        : Amounts.duration(evidence.nowMs() - timeMs.getAsLong()) + " ago";
  }

  private static List<GroupView.Partition> byLag(GroupEvidence evidence) {
    return evidence.group().partitions().stream()
        .filter(each -> each.lag().orElse(0) > 0)
        .sorted(Comparator.comparingLong(each -> -each.lag().orElse(0)))
        .toList();
  }

  /** Why the lag grows, although the group reads on. */
  static Optional<Finding> growing(GroupEvidence evidence) {
    List<GroupView.Partition> behind = byLag(evidence);
    return evidence
        .group()
        .trend()
        .filter(trend -> trend.direction() == LagTrend.Direction.GROWING && !behind.isEmpty())
        .map(
            trend ->
                throttled(evidence, trend)
                    .or(() -> skewed(evidence, trend, behind.getFirst()))
                    .orElseGet(() -> tooSlow(evidence.group(), trend))
                    .since(growingSinceMs(evidence, trend))
                    .details(
                        behind.stream()
                            .limit(MAX_DETAILS)
                            .map(it -> detail(evidence, it))
                            .toList()));
  }

  /** The last sample with the lowest lag of the hour. */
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

  private static Optional<Finding> throttled(GroupEvidence evidence, LagTrend trend) {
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

  private static Optional<Finding> skewed(
      GroupEvidence evidence, LagTrend trend, GroupView.Partition worst) {
    List<GroupView.Partition> ofTopic =
        evidence.group().partitions().stream()
            .filter(it -> it.id().topic().equals(worst.id().topic()))
            .toList();
    double produced = evidence.backlog(worst).map(Backlog::producedPerSecond).orElse(0.0);
    double ofBacklogs =
        ofTopic.stream()
            .flatMap(it -> evidence.backlog(it).stream())
            .mapToDouble(Backlog::producedPerSecond)
            .sum();
    // Only partitions with lag have rates of their own, so the group's rate bounds the share.
    double share = produced / Math.max(ofBacklogs, trend.producedPerSecond());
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
