package io.barnabas.groups.reports;

import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A group's progress in one partition, as tracked across lag samples.
 *
 * @param sinceMs the time of the first sample that found the current committed offset behind the
 *     high watermark
 * @param grownMs the time of the last sample that found new records
 * @param earlierEnd the high watermark at the previous sample, or {@link #NONE}
 * @param earlierLastStableOffset the last stable offset at the previous sample, or {@link #NONE}
 * @param lateCommits how many consecutive commits stopped short of records that were already
 *     readable one sample earlier
 */
record SampledPartition(
    Observation seen,
    long sinceMs,
    long grownMs,
    long earlierEnd,
    long earlierLastStableOffset,
    double producedPerSecond,
    double consumedPerSecond,
    int lateCommits,
    CommitIntervals rhythm) {

  /** Marks an offset or a time as absent. */
  static final long NONE = -1;

  /**
   * Records must keep arriving for this long before a group counts as overdue. A few transaction
   * markers or aborted records at the end of a log are never committed, and must not cause that
   * verdict.
   */
  private static final long KEEPS_COMING_MS = 30_000;

  /**
   * The number of consecutive late commits after which a group counts as trailing. A single one may
   * have come in the middle of a burst.
   */
  private static final int MIN_LATE_COMMITS = 2;

  /**
   * A group's committed offset and the partition's end offsets at one lag sample.
   *
   * @param offset the committed offset, or {@link #NONE}, in which case the commit time is absent
   *     too
   * @param end the high watermark
   */
  record Observation(long timeMs, long offset, long committedMs, long end, long lastStableOffset) {
    boolean isBehind() {
      return Math.max(0, offset) < end;
    }
  }

  /**
   * Facts about a group's members at one lag sample.
   *
   * @param sinceMs when the membership last changed; 0 if unknown
   * @param pollIntervalMs the members' longest {@code max.poll.interval.ms}; empty if there are no
   *     members
   */
  record Owners(long sinceMs, OptionalLong pollIntervalMs) {}

  /**
   * How often a group advances its offset in a partition: the time of the last advancing commit,
   * and the last two intervals between such commits (0 if unknown). Neither interval is shorter
   * than the consumer's commit interval, unless a rebalance cut it short.
   */
  record CommitIntervals(long movedMs, long lastMs, long earlierMs) {
    /**
     * Returns these commit intervals, or resets them if the group's members have changed since the
     * last commit, because new members may commit at another rate.
     */
    CommitIntervals of(Owners owners) {
      return movedMs < owners.sinceMs() ? new CommitIntervals(owners.sinceMs(), 0, 0) : this;
    }

    CommitIntervals movedAt(long timeMs) {
      return timeMs > movedMs ? new CommitIntervals(timeMs, timeMs - movedMs, lastMs) : this;
    }

    long patienceMs() {
      return Math.max(GroupThresholds.STUCK_MS, 2 * Math.max(lastMs, earlierMs));
    }
  }

  static SampledPartition first(Observation seen, Owners owners) {
    long movedMs = seen.committedMs() == NONE ? seen.timeMs() : seen.committedMs();
    CommitIntervals rhythm = new CommitIntervals(movedMs, 0, 0).of(owners);
    return new SampledPartition(seen, seen.timeMs(), seen.timeMs(), NONE, NONE, 0, 0, 0, rhythm);
  }

  /**
   * Returns the tracked state updated with a new sample. In the produce and consume rates, the
   * weight of older samples halves each time.
   */
  SampledPartition next(Observation now, Owners owners) {
    if (now.offset() < seen.offset() || now.timeMs() <= seen.timeMs()) {
      return first(now, owners);
    }
    boolean hasMoved = now.offset() > seen.offset();
    long consumed = seen.offset() == NONE ? 0 : now.offset() - seen.offset();
    int late = !hasMoved ? lateCommits : isLate(now) ? lateCommits + 1 : 0;
    // A single unread offset may have been a transaction marker, so the waiting time starts with
    // the records after it.
    boolean followsSingle =
        seen.offset() != NONE && seen.end() - seen.offset() == 1 && now.end() > seen.end();
    return new SampledPartition(
        now,
        hasMoved || !seen.isBehind() || followsSingle ? now.timeMs() : sinceMs,
        now.end() > seen.end() ? now.timeMs() : grownMs,
        seen.end(),
        seen.lastStableOffset(),
        smoothedRate(producedPerSecond, Math.max(0, now.end() - seen.end()), now),
        smoothedRate(consumedPerSecond, consumed, now),
        late,
        hasMoved ? rhythm.of(owners).movedAt(now.committedMs()) : rhythm.of(owners));
  }

  /**
   * Returns whether the sampled commit stopped short of records that were readable at an earlier
   * sample. The group's isolation level is unknown, so it counts as read_committed unless it
   * commits beyond the last stable offset.
   */
  private boolean isLate(Observation now) {
    boolean readsUncommitted = now.offset() > now.lastStableOffset();
    return now.offset() < (readsUncommitted ? earlierEnd : earlierLastStableOffset);
  }

  private double smoothedRate(double perSecond, long offsets, Observation now) {
    double weight = producedPerSecond + consumedPerSecond == 0 ? 1 : 0.5;
    return weight * offsets * 1000.0 / (now.timeMs() - seen.timeMs()) + (1 - weight) * perSecond;
  }

  /**
   * Returns whether the partition should still be tracked. Idle partitions are dropped, so that
   * only busy groups use much heap.
   *
   * @param isGroupBusy whether any offset of the group has moved since the last sample
   */
  boolean isWorthKeeping(boolean isGroupBusy) {
    boolean isRecent = seen.timeMs() - rhythm.movedMs() < GroupThresholds.RARE_COMMIT_MS;
    return seen.isBehind()
        || (seen.committedMs() != NONE && isRecent && (isGroupBusy || earlierEnd != NONE));
  }

  /**
   * Describes the group's unread records in this partition, or returns empty if it had no lag at
   * the last sample.
   */
  Optional<Backlog> backlog(Owners owners) {
    if (!seen.isBehind()) {
      return Optional.empty();
    }
    return Optional.of(
        new Backlog(
            seen.offset(),
            sinceMs,
            seen.end(),
            producedPerSecond,
            consumedPerSecond,
            earlierEnd == NONE ? OptionalLong.empty() : OptionalLong.of(earlierEnd),
            lateCommits >= MIN_LATE_COMMITS,
            Optional.of(classifyProgress(owners))));
  }

  private Course classifyProgress(Owners owners) {
    long fromMs = Math.max(sinceMs, owners.sinceMs());
    long waitedMs = seen.timeMs() - fromMs;
    long pollIntervalMs = owners.pollIntervalMs().orElse(Long.MAX_VALUE);
    if (seen.committedMs() < owners.sinceMs()) {
      // The current members have never committed. After max.poll.interval.ms they must be polling,
      // or they would have left the group.
      long ownedMs = owners.sinceMs() == 0 ? waitedMs : seen.timeMs() - owners.sinceMs();
      return ownedMs > pollIntervalMs ? Course.POLLING : Course.UNPROVEN;
    }
    if (rhythm.lastMs() > 0 && waitedMs < rhythm.patienceMs()) {
      return Course.EXPECTED;
    }
    boolean isLate = rhythm.earlierMs() > 0 || waitedMs >= GroupThresholds.RARE_COMMIT_MS;
    if (isLate && grownMs - fromMs >= KEEPS_COMING_MS) {
      return Course.OVERDUE;
    }
    return waitedMs > pollIntervalMs ? Course.POLLING : Course.UNPROVEN;
  }
}
