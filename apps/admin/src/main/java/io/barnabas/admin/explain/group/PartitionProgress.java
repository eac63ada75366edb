package io.barnabas.admin.explain.group;

import io.barnabas.admin.groups.GroupView;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.Optional;

/**
 * Judges whether a group makes progress in a partition with unread records. Commits alone cannot
 * show that, because a healthy consumer may commit rarely or never. Fetches alone cannot either,
 * because some clients keep fetching for an application that hangs.
 */
final class PartitionProgress {
  enum State {
    FINE,
    UNCLEAR,
    STUCK
  }

  /** What the fetches of the partition's assigned member show about its progress. */
  enum FetchProgress {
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

  /**
   * The coordinator's sample of the unread records at the committed offset; empty if that offset
   * has moved since the last sample.
   */
  private final Optional<Backlog> backlog;

  PartitionProgress(GroupEvidence evidence, GroupView.Partition partition) {
    this.evidence = evidence;
    this.partition = partition;
    nowMs = evidence.nowMs();
    fetch = evidence.lastFetchOfOwner(partition);
    backlog =
        evidence.backlog(partition).filter(it -> it.offset() == partition.committed().orElse(-1));
  }

  GroupView.Partition partition() {
    return partition;
  }

  /**
   * Returns the group's committed offset in the partition, or the log start offset if there is
   * none.
   */
  long position() {
    return partition.committed().orElse(partition.start().orElse(0));
  }

  /**
   * Returns the number of records after the committed offset, or all records of the partition if
   * there is no commit.
   */
  long unread() {
    return partition.committed().isPresent()
        ? partition.lag().orElse(0)
        : partition.end().orElse(0) - position();
  }

  /**
   * Returns the time of the first lag sample that had unread records at the current committed
   * offset, or the current time if there is none.
   */
  long sampledSinceMs() {
    return backlog.map(Backlog::sinceMs).orElse(nowMs);
  }

  /**
   * Returns the time since which records have been waiting at the committed offset. If the samples
   * do not reach back far enough, as after a failover, it is estimated from the last commit and the
   * age of the first unread record.
   */
  long sinceMs() {
    long sampledMs = sampledSinceMs();
    if (evidence.sampledSinceMs() < sampledMs) {
      return sampledMs;
    }
    long writtenMs = partition.committed().isEmpty() ? 0 : nowMs - partition.lagMs().orElse(0);
    long fromMs = Math.max(writtenMs, partition.lastCommitMs().orElse(evidence.membersChangedMs()));
    return fromMs == 0 ? sampledMs : Math.min(sampledMs, fromMs);
  }

  /**
   * Returns how long records have waited for a commit, counted at most from the last change of
   * members, because a new owner needs time for its first commit.
   */
  long recordsWaitedForCommitMs() {
    return nowMs - Math.max(sinceMs(), evidence.membersChangedMs());
  }

  boolean hasCourse(Course course) {
    return backlog.filter(it -> it.is(course)).isPresent();
  }

  FetchProgress fetchProgress() {
    if (fetch.isEmpty()) {
      return evidence.owner(partition).filter(evidence::hasStoppedFetching).isPresent()
          ? FetchProgress.STOPPED
          : FetchProgress.UNKNOWN;
    }
    OwnerFetch last = fetch.get();
    boolean waitsAtEnd =
        last.last().wasAtEnd() && (evidence.isHeldByTransaction(partition) || !isSampled());
    if (last.hasStopped(nowMs)) {
      return FetchProgress.STOPPED;
    } else if (waitsAtEnd || last.keepsUp(newestRecordsOffset(), nowMs)) {
      return FetchProgress.KEEPS_UP;
    } else if (last.last().offset() > position()) {
      return FetchProgress.BEHIND;
    }
    return last.isRecent(nowMs) ? FetchProgress.REPEATS : FetchProgress.STOPPED;
  }

  /**
   * Returns whether the coordinator has sampled unread records in this partition. If not, they may
   * have arrived only a moment ago.
   */
  private boolean isSampled() {
    return evidence.backlog(partition).isPresent();
  }

  private long newestRecordsOffset() {
    return evidence
        .backlog(partition)
        .flatMap(it -> it.earlierEnd().stream().boxed().findAny())
        .orElse(position() + 1);
  }

  /**
   * Returns whether the application, and not just its client library, is known to receive the
   * newest records.
   */
  boolean isSeenToKeepUp() {
    return fetchProgress() == FetchProgress.KEEPS_UP
        && fetch.filter(OwnerFetch::provesPoll).isPresent();
  }

  /**
   * Returns whether the group's commits are persistently behind the produced records, rather than
   * just between two commits.
   */
  boolean areCommitsBehind() {
    return evidence
        .backlog(partition)
        .filter(
            it -> it.course().isPresent() ? it.trails() : fetchProgress() != FetchProgress.KEEPS_UP)
        .filter(_ -> !isSeenToKeepUp())
        // The consumer waits at an open transaction. Its commits may stop before markers or aborted
        // records.
        .filter(_ ->
            fetchProgress() != FetchProgress.KEEPS_UP || !evidence.isHeldByTransaction(partition))
        .isPresent();
  }

  State state() {
    FetchProgress reading = fetchProgress();
    if (recordsWaitedForCommitMs() < GroupThresholds.STUCK_MS) {
      return isLeftBehind(reading) && !mayWaitItsTurn() ? State.STUCK : State.FINE;
    }
    boolean isAlive = backlog.filter(Backlog::isAlive).isPresent();
    State byCommits =
        hasCourse(Course.OVERDUE) ? State.STUCK : isAlive ? State.FINE : State.UNCLEAR;
    return switch (reading) {
      case STOPPED -> mayWaitItsTurn() ? State.UNCLEAR : stateWhileNotFetching();
      case REPEATS -> isSampled() ? State.STUCK : State.UNCLEAR;
      case KEEPS_UP -> isSeenToKeepUp() || commitsElsewhere() ? stateWhilePolling() : byCommits;
      case BEHIND, UNKNOWN -> hasOwnerCommitted() ? byCommits : State.UNCLEAR;
    };
  }

  /**
   * Returns whether the partition may merely be waiting its turn: its owner has committed recently
   * and is catching up, one partition after the other.
   */
  private boolean mayWaitItsTurn() {
    return nowMs - ownersLastCommitMs() < GroupThresholds.LEFT_BEHIND_MS && evidence.isCatchingUp();
  }

  /**
   * Returns the partition's state for an owner that has stopped fetching it. It is stuck unless
   * commits still come on schedule, since a consumer may need minutes for what it has fetched.
   */
  private State stateWhileNotFetching() {
    if (!hasCourse(Course.EXPECTED) || isLeftBehind(FetchProgress.STOPPED)) {
      return State.STUCK;
    }
    return areCommitsBehind() ? State.FINE : State.UNCLEAR;
  }

  /**
   * Returns whether the owner has recently committed in other partitions, but never in this one.
   * librdkafka commits nothing for a partition in which it has started at the end.
   */
  private boolean commitsElsewhere() {
    return !hasOwnerCommitted() && nowMs - ownersLastCommitMs() < GroupThresholds.STUCK_MS;
  }

  private long ownersLastCommitMs() {
    return evidence.owner(partition).map(it -> it.lastCommitMs().orElse(0)).orElse(0L);
  }

  /**
   * Returns the partition's state for an application that keeps polling. It is stuck only after a
   * very long wait, because an application that commits by record count commits less often when
   * fewer records arrive.
   */
  private State stateWhilePolling() {
    return hasCourse(Course.OVERDUE) && recordsWaitedForCommitMs() >= GroupThresholds.RARE_COMMIT_MS
        ? State.STUCK
        : State.FINE;
  }

  private boolean hasOwnerCommitted() {
    return partition.lastCommitMs().orElse(-1) >= evidence.membersChangedMs();
  }

  /** Returns whether the owner keeps committing but has stopped advancing in this partition. */
  private boolean isLeftBehind(FetchProgress reading) {
    long fromMs = Math.max(sampledSinceMs(), evidence.membersChangedMs());
    return (reading == FetchProgress.STOPPED || reading == FetchProgress.REPEATS)
        && partition.committed().isPresent()
        && ownersLastCommitMs() - fromMs >= GroupThresholds.LEFT_BEHIND_MS;
  }
}
