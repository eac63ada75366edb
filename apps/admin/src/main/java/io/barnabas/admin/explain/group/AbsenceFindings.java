package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.queues.Redrive;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.Absence;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.GroupType;

/** Decides whether it is a problem that a group has records to read and no members. */
final class AbsenceFindings {
  /**
   * How long a group must be unused before its deletion is suggested, because deleting it loses its
   * offsets.
   */
  private static final long RETIRED_MS = Duration.ofDays(1).toMillis();

  private AbsenceFindings() {}

  /**
   * Returns the finding about a group that has unread records and no members. It is a note while
   * the members are likely to return in time, and otherwise a warning.
   */
  static Optional<Finding> noMembers(GroupEvidence evidence) {
    GroupView group = evidence.group();
    if (!group.members().isEmpty() || hasActiveNonMembers(evidence)) {
      return Optional.empty();
    }
    Optional<Absence> absence = Absence.of(evidence.events());
    long unread = group.queue().map(QueueView::waiting).orElse(group.lag());
    if (group.partitions().isEmpty()
        && absence.filter(it -> it.departure().isSlowPoll()).isPresent()) {
      return absence.map(it ->
          Finding.of(
                  GroupProblem.NO_MEMBERS,
                  "The group has no members. The last one stopped polling before its first commit.")
              .since(it.departure().timeMs())
              .because(it.departure().reason(group.group()) + ".")
              .step("Read that consumer's log, and restart it."));
    } else if (unread == 0) {
      return Optional.empty();
    }
    Finding finding = unusedGroupFinding(group.group(), group.type(), unread);
    if (!finding.is(GroupProblem.NO_MEMBERS)) {
      return Optional.of(finding);
    }
    return Optional.of(
        absence
            .filter(_ -> !isLastCommitByNonMember(evidence))
            .map(it -> rateAbsence(finding.since(it.departure().timeMs()), it, evidence))
            .orElseGet(() -> withRemedy(finding, evidence)));
  }

  private static Finding rateAbsence(Finding finding, Absence absence, GroupEvidence evidence) {
    List<PartitionProgress> expiring =
        evidence.partitionsWithUnreadRecords().stream()
            .filter(it -> it.hasCourse(Course.EXPIRING))
            .toList();
    if (!expiring.isEmpty()) {
      return finding
          .because(
              "Unread records of %s are near the topic's retention.ms or retention.bytes."
                  .formatted(StuckFindings.names(expiring)))
          .step(
              "Start its consumers before the records are deleted, or raise the retention.",
              ShellCommand.of("topics config get", expiring.getFirst().partition().id().topic()));
    }
    String earlier =
        absence.longestEarlierMs().stream()
            .mapToObj(ms -> " Its longest earlier pause was %s.".formatted(Amounts.duration(ms)))
            .findFirst()
            .orElse("");
    if (absence.isOverdue(evidence.nowMs())) {
      String reason = absence.departure().reason(evidence.group().group());
      return withRemedy(finding.because(reason + "." + earlier), evidence);
    }
    return finding
        .withSeverity(Severity.NOTE)
        .because(
            "That is normal between the runs of a scheduled job, or for consumers that scale to"
                + " zero."
                + earlier);
  }

  private static Finding withRemedy(Finding finding, GroupEvidence evidence) {
    Finding start = finding.step("Start its consumers.");
    long usedMs = Math.max(evidence.membersChangedMs(), lastCommitMs(evidence));
    return usedMs == 0 || evidence.nowMs() - usedMs < RETIRED_MS
        ? start
        : start.step(
            "If the application has been retired, delete the group. That loses its offsets.",
            ShellCommand.of("groups delete", evidence.group().group()));
  }

  private static long lastCommitMs(GroupEvidence evidence) {
    return evidence.group().partitions().stream()
        .flatMapToLong(it -> it.lastCommitMs().stream())
        .max()
        .orElse(0);
  }

  private static boolean isLastCommitByNonMember(GroupEvidence evidence) {
    return GroupEvent.isCommitByNonMember(
        lastCommitMs(evidence), evidence.events().reversed().stream().findFirst());
  }

  /**
   * Returns whether the group's offsets are being committed on schedule by non-members, such as
   * consumers that assign their own partitions.
   */
  private static boolean hasActiveNonMembers(GroupEvidence evidence) {
    boolean isRecent = evidence.nowMs() - lastCommitMs(evidence) < GroupThresholds.RARE_COMMIT_MS;
    return isLastCommitByNonMember(evidence)
        && evidence.partitionsWithUnreadRecords().stream()
            .filter(it -> it.recordsWaitedForCommitMs() >= GroupThresholds.STUCK_MS)
            .allMatch(
                it -> it.hasCourse(Course.EXPECTED) || (isRecent && !it.hasCourse(Course.OVERDUE)));
  }

  /** The finding about a group that has records to read and no consumer, without its history. */
  static Finding unusedGroupFinding(String group, GroupType type, long unread) {
    return Redrive.ownerOf(group)
        .filter(_ -> type == GroupType.SHARE)
        .map(redriven ->
            Finding.of(
                    GroupProblem.DEAD_LETTERS_WRITTEN,
                    "This group keeps the progress of redrives, and %s newer than the last one."
                        .formatted(Amounts.countIs(unread, "dead letter")))
                .step("See which can be sent back.", ShellCommand.of("groups redrive", redriven)))
        .orElseGet(() ->
            Finding.of(
                GroupProblem.NO_MEMBERS,
                "The group has no members, and %s to read."
                    .formatted(Amounts.count(unread, "record"))));
  }
}
