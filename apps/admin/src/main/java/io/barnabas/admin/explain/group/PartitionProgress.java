package io.barnabas.admin.explain.group;

import io.barnabas.admin.groups.GroupView;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.Optional;

/**
 * Whether a group gets on in a partition with unread records. Commits alone cannot show that,
 * because a healthy consumer may commit rarely or never. Fetches alone cannot either, because some
 * clients fetch for an application that hangs.
 */
final class PartitionProgress {
  enum State {
    FINE,
    UNCLEAR,
    STUCK
  }

  /** What the owner's fetches show. */
  enum Reading {
    UNKNOWN,
    STOPPED,
    REPEATS,
    BEHIND,
    KEEPS_UP
  }

  private final GroupEvidence evidence;
  private final GroupView.Partition partition;
  private final long nowMs;
  private final Optional<OwnerFetch> fetch;

  /** Empty if the offset has moved since the last sample. */
  private final Optional<Backlog> backlog;

  PartitionProgress(GroupEvidence evidence, GroupView.Partition partition) {
    this.evidence = evidence;
    this.partition = partition;
    nowMs = evidence.nowMs();
    fetch = evidence.fetch(partition);
    backlog =
        evidence.backlog(partition).filter(it -> it.offset() == partition.committed().orElse(-1));
  }

  GroupView.Partition partition() {
    return partition;
  }

  /** The first offset that is not committed. */
  long position() {
    return partition.committed().orElse(partition.start().orElse(0));
  }

  /** The records from the position on. */
  long unread() {
    return partition.committed().isPresent()
        ? partition.lag().orElse(0)
        : partition.end().orElse(0) - position();
  }

  /** The first sample that saw records wait at this offset; now if none has. */
  long sampledSinceMs() {
    return backlog.map(Backlog::sinceMs).orElse(nowMs);
  }

  /**
   * Since when records wait at this offset. Where the samples do not reach back far enough, as
   * after a failover, the last commit and the age of the first unread record tell.
   */
  long sinceMs() {
    long sampledMs = sampledSinceMs();
    if (evidence.sampledSinceMs() < sampledMs) {
      return sampledMs;
    }
    long writtenMs = partition.committed().isEmpty() ? 0 : nowMs - partition.lagMs().orElse(0);
    long fromMs = Math.max(writtenMs, partition.lastCommitMs().orElse(evidence.changedMs()));
    return fromMs == 0 ? sampledMs : Math.min(sampledMs, fromMs);
  }

  /** A new owner needs time for its first commit. */
  long waitedMs() {
    return nowMs - Math.max(sinceMs(), evidence.changedMs());
  }

  boolean is(Course course) {
    return backlog.filter(it -> it.is(course)).isPresent();
  }

  Reading reading() {
    if (fetch.isEmpty()) {
      return evidence.owner(partition).filter(evidence::hasStoppedFetching).isPresent()
          ? Reading.STOPPED
          : Reading.UNKNOWN;
    }
    OwnerFetch last = fetch.get();
    boolean waitsAtEnd = last.last().wasAtEnd() && (evidence.isHeld(partition) || !isSampled());
    if (last.hasStopped(nowMs)) {
      return Reading.STOPPED;
    } else if (waitsAtEnd || last.keepsUp(mark(), nowMs)) {
      return Reading.KEEPS_UP;
    } else if (last.last().offset() > position()) {
      return Reading.BEHIND;
    }
    return last.isRecent(nowMs) ? Reading.REPEATS : Reading.STOPPED;
  }

  /** Without a sample, the unread records may have come a moment ago. */
  private boolean isSampled() {
    return evidence.backlog(partition).isPresent();
  }

  private long mark() {
    return evidence
        .backlog(partition)
        .flatMap(it -> it.earlierEnd().stream().boxed().findAny())
        .orElse(position() + 1);
  }

  /** Whether the application itself is known to get the newest records. */
  boolean isSeenToKeepUp() {
    return reading() == Reading.KEEPS_UP && fetch.filter(OwnerFetch::provesPoll).isPresent();
  }

  /** Whether the group's commits stay behind the records, and not merely between two commits. */
  boolean trails() {
    return evidence
        .backlog(partition)
        .filter(it -> it.course().isPresent() ? it.trails() : reading() != Reading.KEEPS_UP)
        .filter(_ -> !isSeenToKeepUp())
        // It waits at a transaction. Its commits may stop before markers or aborted records.
        .filter(_ -> reading() != Reading.KEEPS_UP || !evidence.isHeld(partition))
        .isPresent();
  }

  State state() {
    Reading reading = reading();
    if (waitedMs() < GroupThresholds.STUCK_MS) {
      return isLeftBehind(reading) && !mayWaitItsTurn() ? State.STUCK : State.FINE;
    }
    boolean isAlive = backlog.filter(Backlog::isAlive).isPresent();
    State byCommits = is(Course.OVERDUE) ? State.STUCK : isAlive ? State.FINE : State.UNCLEAR;
    return switch (reading) {
      case STOPPED -> mayWaitItsTurn() ? State.UNCLEAR : whileNotFetching();
      case REPEATS -> isSampled() ? State.STUCK : State.UNCLEAR;
      case KEEPS_UP -> isSeenToKeepUp() || commitsElsewhere() ? whilePolling() : byCommits;
      case BEHIND, UNKNOWN -> ownerCommits() ? byCommits : State.UNCLEAR;
    };
  }

  /** A consumer that catches up works off what it has fetched, one partition after the other. */
  private boolean mayWaitItsTurn() {
    return nowMs - ownersLastCommitMs() < GroupThresholds.LEFT_BEHIND_MS && evidence.isCatchingUp();
  }

  /** A consumer may need minutes for what it has fetched. Its commits are then regular. */
  private State whileNotFetching() {
    if (!is(Course.EXPECTED) || isLeftBehind(Reading.STOPPED)) {
      return State.STUCK;
    }
    return trails() ? State.FINE : State.UNCLEAR;
  }

  /** librdkafka commits nothing for a partition in which it has started at the end. */
  private boolean commitsElsewhere() {
    return !ownerCommits() && nowMs - ownersLastCommitMs() < GroupThresholds.STUCK_MS;
  }

  private long ownersLastCommitMs() {
    return evidence.owner(partition).map(it -> it.lastCommitMs().orElse(0)).orElse(0L);
  }

  /** It may commit after so many records, and so less often when fewer come. */
  private State whilePolling() {
    return is(Course.OVERDUE) && waitedMs() >= GroupThresholds.RARE_COMMIT_MS
        ? State.STUCK
        : State.FINE;
  }

  private boolean ownerCommits() {
    return partition.lastCommitMs().orElse(-1) >= evidence.changedMs();
  }

  /** Whether the owner commits on, and does not read on here. */
  private boolean isLeftBehind(Reading reading) {
    long fromMs = Math.max(sampledSinceMs(), evidence.changedMs());
    return (reading == Reading.STOPPED || reading == Reading.REPEATS)
        && partition.committed().isPresent()
        && ownersLastCommitMs() - fromMs >= GroupThresholds.LEFT_BEHIND_MS;
  }
}
