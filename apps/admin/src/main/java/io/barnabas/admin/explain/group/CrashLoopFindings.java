package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import io.barnabas.reports.groups.Restarts;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Detects a crash loop: successive members of a group fail to get past the same offset. {@link
 * PartitionProgress} misses that, because it gives each new owner time for its first commit.
 */
final class CrashLoopFindings {
  private CrashLoopFindings() {}

  private static Optional<Restarts> restarts(GroupEvidence evidence) {
    return Restarts.of(evidence.events().reversed().stream())
        // A share group moves past such a record at its delivery limit.
        .filter(_ -> evidence.group().queue().isEmpty());
  }

  static Optional<Finding> stuck(GroupEvidence evidence) {
    List<PartitionProgress> stuck =
        restarts(evidence).stream()
            .flatMap(restarts ->
                candidates(evidence, restarts).stream()
                    .filter(it ->
                        it.hasCourse(Course.RESTARTING)
                            || isStalledSinceRestarts(evidence, it, restarts)))
            .toList();
    if (stuck.isEmpty()) {
      return Optional.empty();
    }
    PartitionProgress worst = stuck.getFirst();
    TopicPartition id = worst.partition().id();
    String group = evidence.group().group();
    return Optional.of(
        Finding.of(GroupProblem.PARTITION_STUCK, StuckFindings.describeStuck(stuck))
            .since(worst.sinceMs())
            .because(
                ("Members come and go without passing that offset: at least %s have joined and are"
                        + " gone again. A consumer in a crash loop does that, often because of a"
                        + " record that it cannot process.")
                    .formatted(Restarts.COUNT))
            .details(
                GroupEvent.lastTrigger(evidence.events().reversed().stream()).stream()
                    .map(it -> "Last change: %s.".formatted(it.reason(group)))
                    .toList())
            .step(
                "Read the log of the consumer's last run, and look at the first uncommitted record."
                    + " If the consumer commits in batches, a later record may be the cause.",
                StuckFindings.consumeRecordCommand(id, worst.position()))
            .step(
                "If the group can do without that record, stop its consumers and skip it.",
                ShellCommand.of("groups reset", group)
                    .option("--topic", id.topic() + ":" + id.partition())
                    .option("--to", worst.position() + 1)));
  }

  private static boolean isStalledSinceRestarts(
      GroupEvidence evidence, PartitionProgress it, Restarts restarts) {
    // The last sample may have seen only a transaction marker, and the records came after it.
    boolean mayBeNew =
        evidence
            .backlog(it.partition())
            .filter(seen -> seen.end() - seen.offset() == 1)
            .filter(seen -> it.partition().end().orElse(0) > seen.end())
            .isPresent();
    return !mayBeNew
        && it.sinceMs() <= restarts.firstMs()
        && evidence.nowMs() - it.sinceMs() >= GroupThresholds.STUCK_MS;
  }

  /** The partitions with a committed offset and unread records that the group is meant to read. */
  private static List<PartitionProgress> candidates(GroupEvidence evidence, Restarts restarts) {
    return evidence.group().partitions().stream()
        .filter(it -> it.committed().isPresent() && !evidence.isHeldByTransaction(it))
        .map(it -> new PartitionProgress(evidence, it))
        .filter(it -> it.unread() > 0)
        .filter(it ->
            it.hasCourse(Course.RESTARTING)
                || isTopicStillConsumed(evidence, it.partition(), restarts))
        .toList();
  }

  /**
   * Returns whether the group still consumes the partition's topic. If no subscription is known, it
   * is assumed to, unless it has committed to other topics since the restarts began.
   */
  private static boolean isTopicStillConsumed(
      GroupEvidence evidence, GroupView.Partition partition, Restarts restarts) {
    String topic = partition.id().topic();
    return evidence
        .group()
        .report()
        .filter(report -> !evidence.group().members().isEmpty() && !report.topics().isEmpty())
        .map(report -> report.topics().contains(topic))
        .orElseGet(() ->
            evidence.group().partitions().stream()
                .filter(it -> !it.id().topic().equals(topic))
                .allMatch(it -> it.lastCommitMs().orElse(0) < restarts.firstMs()));
  }

  /**
   * Returns an entry of missing information if members keep joining and leaving, and nothing shows
   * yet whether they make progress.
   */
  static Optional<Unknown> unclearProgressGap(GroupEvidence evidence) {
    return restarts(evidence)
        .filter(it -> evidence.nowMs() - it.lastMs() < GroupThresholds.RARE_COMMIT_MS)
        .flatMap(it -> describeUnclearProgress(evidence, it))
        .map(sentence -> new Unknown(Unknown.Reason.NO_HISTORY, sentence));
  }

  private static Optional<String> describeUnclearProgress(
      GroupEvidence evidence, Restarts restarts) {
    GroupView group = evidence.group();
    if (group.recordsWithoutCommit() > 0
        && group.partitions().stream().allMatch(it -> it.committed().isEmpty())) {
      return Optional.of(
          "Members come and go, and none has committed an offset. They may fail before their first"
              + " commit.");
    }
    // Many consumers commit the same offset again when they close, so its time proves nothing.
    List<PartitionProgress> old =
        candidates(evidence, restarts).stream()
            .filter(it -> evidence.sampledSinceMs() > restarts.firstMs())
            .filter(it -> it.sampledSinceMs() <= evidence.sampledSinceMs())
            .filter(it -> it.partition().lagMs().orElse(0) > evidence.nowMs() - restarts.firstMs())
            .toList();
    return old.stream()
        .findFirst()
        .map(first ->
            ("Members come and go, and records of %s have waited %s. The coordinator is new, and"
                    + " cannot tell yet whether the members advance.")
                .formatted(
                    StuckFindings.names(old),
                    Amounts.duration(first.partition().lagMs().orElse(0))));
  }
}
