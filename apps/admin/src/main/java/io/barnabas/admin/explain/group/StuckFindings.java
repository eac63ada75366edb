package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Turns the {@link PartitionProgress} of a group's partitions into findings about stuck partitions,
 * and into gaps where progress is unclear.
 */
final class StuckFindings {
  /**
   * Records that have waited this long for a commit count as behind. A member that keeps up commits
   * sooner.
   */
  private static final long BEHIND_MS = 10_000;

  private StuckFindings() {}

  /**
   * Returns a finding about the partitions in which the assigned member makes no progress, or empty
   * if there are none.
   */
  static Optional<Finding> stuck(GroupEvidence evidence) {
    List<PartitionProgress> stuck =
        partitionsOfIdleOwners(
            evidence,
            it ->
                it.partition().member().isPresent() && it.state() == PartitionProgress.State.STUCK);
    if (stuck.isEmpty()) {
      return Optional.empty();
    }
    PartitionProgress worst = stuck.getFirst();
    GroupView.Partition partition = worst.partition();
    GroupView.Member owner = evidence.owner(partition).orElseThrow();
    Optional<OwnerFetch> fetch = evidence.lastFetchOfOwner(partition);
    long stoppedAt =
        partition.committed().orElse(fetch.map(it -> it.last().offset()).orElse(worst.position()));
    return Optional.of(
        Finding.of(GroupProblem.PARTITION_STUCK, describeStuck(stuck))
            .since(worst.sinceMs())
            .because(
                "Its owner, %s, %s"
                    .formatted(GroupWords.name(owner), describeOwnerBehavior(worst, fetch)))
            .details(
                List.of(
                    "Last heartbeat: %s. Last fetch: %s. Last commit: %s."
                        .formatted(
                            ago(evidence, owner.lastHeartbeatMs()),
                            ago(evidence, fetch.stream().mapToLong(it -> it.last().lastMs()).max()),
                            partition.committed().isEmpty()
                                ? "none"
                                : ago(evidence, partition.lastCommitMs()))))
            .step(
                "Read that consumer's log, and look at the record at which it stopped.",
                consumeRecordCommand(partition.id(), stoppedAt)));
  }

  /** The command that prints one record. */
  static ShellCommand consumeRecordCommand(TopicPartition id, long offset) {
    return ShellCommand.of("consume", id.topic())
        .option("--partition", id.partition())
        .option("--from", offset)
        .option("--max", 1);
  }

  static String describeStuck(List<PartitionProgress> stuck) {
    List<PartitionProgress> others = stuck.subList(1, stuck.size());
    return describeStuck(stuck.getFirst())
        + (others.isEmpty() ? "" : " Also stuck: %s.".formatted(names(others)));
  }

  private static String describeStuck(PartitionProgress stuck) {
    String records = Amounts.count(stuck.unread(), "record");
    return stuck.partition().committed().isPresent()
        ? "%s is stuck at offset %s, with %s to read."
            .formatted(stuck.partition().id(), stuck.position(), records)
        : "%s is stuck before its first commit, with up to %s to read."
            .formatted(stuck.partition().id(), records);
  }

  private static String describeOwnerBehavior(PartitionProgress stuck, Optional<OwnerFetch> fetch) {
    return switch (stuck.fetchProgress()) {
      case UNKNOWN -> "commits no progress there, and no leader reports a fetch of it.";
      case STOPPED ->
          "has stopped fetching it. It has paused the partition, its processing is blocked, or it"
              + " cannot deserialize a record.";
      case REPEATS ->
          "fetches the same offset again and again, as after a record that it cannot process.";
      case BEHIND, KEEPS_UP ->
          "has fetched up to offset %s, but commits no progress."
              .formatted(fetch.orElseThrow().last().offset());
    };
  }

  /**
   * Returns an entry of missing information if it is too early to tell whether partitions are stuck
   * or the group is too slow.
   */
  static List<Unknown> unclearProgressGaps(GroupEvidence evidence) {
    List<PartitionProgress> unclear =
        partitionsOfIdleOwners(evidence, it -> it.state() == PartitionProgress.State.UNCLEAR);
    if (!unclear.isEmpty()) {
      PartitionProgress worst = unclear.getFirst();
      String sentence =
          "Records of %s have waited %s for a commit. %s"
              .formatted(
                  names(unclear),
                  Amounts.duration(worst.recordsWaitedForCommitMs()),
                  describeUnclearProgress(worst));
      return List.of(new Unknown(Unknown.Reason.NO_HISTORY, sentence));
    }
    boolean hasOldRecords =
        evidence.partitionsWithUnreadRecords().stream()
            .filter(it -> possibleAgeMs(evidence, it.partition()) >= GroupThresholds.STUCK_MS)
            .anyMatch(it -> !it.isSeenToKeepUp());
    if (hasOldRecords
        && evidence.nowMs() - evidence.membersChangedMs() >= GroupThresholds.STUCK_MS
        && !evidence.hasTrend()) {
      return List.of(
          new Unknown(
              Unknown.Reason.NO_HISTORY,
              "The coordinator's samples cannot show yet whether the group catches up. A new"
                  + " coordinator needs a minute, and Describe on all of the group's topics."));
    }
    return List.of();
  }

  /**
   * Returns the age of the first unread record. If that is unknown, as for a record that is only in
   * tiered storage, returns the age of the last commit.
   */
  private static long possibleAgeMs(GroupEvidence evidence, GroupView.Partition partition) {
    long nowMs = evidence.nowMs();
    return partition.lagMs().orElse(nowMs - partition.lastCommitMs().orElse(nowMs));
  }

  private static String describeUnclearProgress(PartitionProgress unclear) {
    return switch (unclear.fetchProgress()) {
      case KEEPS_UP ->
          "The consumer fetches them, but its library may do so for an application that hangs. The"
              + " next commit will tell, or else the end of its max.poll.interval.ms.";
      case UNKNOWN ->
          "No fetch shows whether the consumer hangs or commits rarely. The next commit will tell.";
      case STOPPED ->
          "The consumer has stopped fetching them, but may still be at work on what it has. The"
              + " next commits will tell.";
      case BEHIND, REPEATS ->
          "The consumer has not fetched all of them, and may be too slow. The next commits will"
              + " tell.";
    };
  }

  /**
   * Returns a note if the lag exists only because the members commit rarely, although they fetch
   * all records.
   */
  static Optional<Finding> rareCommits(GroupEvidence evidence) {
    List<PartitionProgress> fetched =
        evidence.partitionsWithUnreadRecords().stream()
            .filter(it ->
                it.partition().committed().isPresent()
                    && it.recordsWaitedForCommitMs() >= BEHIND_MS)
            .filter(it -> it.fetchProgress() == PartitionProgress.FetchProgress.KEEPS_UP)
            .filter(it ->
                it.state() == PartitionProgress.State.FINE
                    && !evidence.isHeldByTransaction(it.partition()))
            .toList();
    return fetched.stream()
        .findFirst()
        .map(first ->
            Finding.of(
                    GroupProblem.RARE_COMMITS,
                    "The members have fetched the records of %s, but not committed them yet."
                        .formatted(names(fetched)))
                .because(
                    "The lag counts from the last commit, which was %s."
                        .formatted(ago(evidence, first.partition().lastCommitMs()))));
  }

  /**
   * Returns the matching partitions with unread records, except those whose owner is clearing a
   * backlog in any partition. A slow consumer processes one partition's fetch at a time, so its
   * other partitions only appear stuck.
   */
  private static List<PartitionProgress> partitionsOfIdleOwners(
      GroupEvidence evidence, Predicate<PartitionProgress> matches) {
    Set<String> busy =
        evidence.group().partitions().stream()
            .filter(each -> each.lagMs().orElse(0) >= BEHIND_MS)
            .filter(each ->
                evidence
                    .backlog(each)
                    .filter(it -> isClearingBacklog(evidence, each, it))
                    .isPresent())
            .flatMap(each -> each.member().stream())
            .collect(Collectors.toSet());
    return evidence.partitionsWithUnreadRecords().stream()
        .filter(each -> each.partition().member().filter(busy::contains).isEmpty())
        .filter(matches)
        .toList();
  }

  private static boolean isClearingBacklog(
      GroupEvidence evidence, GroupView.Partition partition, Backlog backlog) {
    boolean hasMoved =
        partition.committed().orElse(0) > backlog.offset()
            || (backlog.consumedPerSecond() > 0
                && evidence.nowMs() - backlog.sinceMs() < GroupThresholds.STUCK_MS);
    long writtenMs = evidence.nowMs() - partition.lagMs().orElse(0);
    boolean leftOldRecords =
        backlog.trails() || partition.lastCommitMs().orElse(0) - writtenMs >= BEHIND_MS;
    return hasMoved
        && leftOldRecords
        && !new PartitionProgress(evidence, partition).isSeenToKeepUp();
  }

  static String names(List<PartitionProgress> partitions) {
    return Amounts.abbreviatedList(partitions.stream().map(it -> it.partition().id()).toList());
  }

  private static String ago(GroupEvidence evidence, OptionalLong timeMs) {
    return timeMs.isEmpty()
        ? "unknown"
        : Amounts.duration(evidence.nowMs() - timeMs.getAsLong()) + " ago";
  }
}
