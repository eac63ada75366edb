package io.barnabas.groups.reports;

import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the samples have seen of a group in one partition.
 *
 * @param sinceMs the first sample that saw this offset behind the high watermark
 * @param grownMs the last sample that saw new records
 * @param earlierEnd the high watermark at the sample before the last, or {@link #NONE}
 * @param earlierLastStableOffset the last stable offset at that sample, or {@link #NONE}
 * @param lateCommits how many commits in a row have left records that the group could have read a
 *     sample before
 */
record SampledPartition(
    Seen seen,
    long sinceMs,
    long grownMs,
    long earlierEnd,
    long earlierLastStableOffset,
    double producedPerSecond,
    double consumedPerSecond,
    int lateCommits,
    Rhythm rhythm) {

  /** In place of an offset or a time. */
  static final long NONE = -1;

  /** Markers and aborted records at the end are never committed, but they do not keep coming. */
  private static final long KEEPS_COMING_MS = 30_000;

  /** One late commit may have come in the middle of a burst. */
  private static final int MIN_LATE_COMMITS = 2;

  /**
   * A partition at one sample.
   *
   * @param offset the committed one, or {@link #NONE}, as is its time
   * @param end the high watermark
   */
  record Seen(long timeMs, long offset, long committedMs, long end, long lastStableOffset) {
    boolean isBehind() {
      return Math.max(0, offset) < end;
    }
  }

  /**
   * The members of a group at one sample.
   *
   * @param sinceMs when they last changed; 0 if that is not known
   * @param pollIntervalMs a member that does not poll for so long leaves; empty without members
   */
  record Owners(long sinceMs, OptionalLong pollIntervalMs) {}

  /**
   * The last two intervals between commits that moved the offset, or 0. Neither is shorter than the
   * consumer's commit interval, unless a rebalance has cut it short.
   */
  record Rhythm(long movedMs, long lastMs, long earlierMs) {
    /** New owners may have other habits. */
    Rhythm of(Owners owners) {
      return movedMs < owners.sinceMs() ? new Rhythm(owners.sinceMs(), 0, 0) : this;
    }

    Rhythm movedAt(long timeMs) {
      return timeMs > movedMs ? new Rhythm(timeMs, timeMs - movedMs, lastMs) : this;
    }

    long patienceMs() {
      return Math.max(GroupThresholds.STUCK_MS, 2 * Math.max(lastMs, earlierMs));
    }
  }

  static SampledPartition first(Seen seen, Owners owners) {
    long movedMs = seen.committedMs() == NONE ? seen.timeMs() : seen.committedMs();
    Rhythm rhythm = new Rhythm(movedMs, 0, 0).of(owners);
    return new SampledPartition(seen, seen.timeMs(), seen.timeMs(), NONE, NONE, 0, 0, 0, rhythm);
  }

  /** Older rates fade by half with each sample. */
  SampledPartition next(Seen now, Owners owners) {
    if (now.offset() < seen.offset() || now.timeMs() <= seen.timeMs()) {
      return first(now, owners);
    }
    boolean hasMoved = now.offset() > seen.offset();
    long consumed = seen.offset() == NONE ? 0 : now.offset() - seen.offset();
    int late = !hasMoved ? lateCommits : isLate(now) ? lateCommits + 1 : 0;
    // A single offset may have been a transaction marker, so the wait begins with those after it.
    boolean followsSingle =
        seen.offset() != NONE && seen.end() - seen.offset() == 1 && now.end() > seen.end();
    return new SampledPartition(
        now,
        hasMoved || !seen.isBehind() || followsSingle ? now.timeMs() : sinceMs,
        now.end() > seen.end() ? now.timeMs() : grownMs,
        seen.end(),
        seen.lastStableOffset(),
        faded(producedPerSecond, Math.max(0, now.end() - seen.end()), now),
        faded(consumedPerSecond, consumed, now),
        late,
        hasMoved ? rhythm.of(owners).movedAt(now.committedMs()) : rhythm.of(owners));
  }

  /**
   * The coordinator does not know a group's isolation level. Only a commit beyond the last stable
   * offset shows that it is read_uncommitted.
   */
  private boolean isLate(Seen now) {
    boolean readsUncommitted = now.offset() > now.lastStableOffset();
    return now.offset() < (readsUncommitted ? earlierEnd : earlierLastStableOffset);
  }

  private double faded(double perSecond, long offsets, Seen now) {
    double weight = producedPerSecond + consumedPerSecond == 0 ? 1 : 0.5;
    return weight * offsets * 1000.0 / (now.timeMs() - seen.timeMs()) + (1 - weight) * perSecond;
  }

  /**
   * An idle partition is forgotten, so that only busy groups take much heap.
   *
   * @param isGroupBusy whether any offset of the group has moved since the last sample
   */
  boolean isWorthKeeping(boolean isGroupBusy) {
    boolean isRecent = seen.timeMs() - rhythm.movedMs() < GroupThresholds.RARE_COMMIT_MS;
    return seen.isBehind()
        || (seen.committedMs() != NONE && isRecent && (isGroupBusy || earlierEnd != NONE));
  }

  /** Empty if the group was at the end. */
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
            Optional.of(course(owners))));
  }

  private Course course(Owners owners) {
    long fromMs = Math.max(sinceMs, owners.sinceMs());
    long waitedMs = seen.timeMs() - fromMs;
    long pollIntervalMs = owners.pollIntervalMs().orElse(Long.MAX_VALUE);
    if (seen.committedMs() < owners.sinceMs()) {
      // These owners have never committed. They poll, or else they would have left by now.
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
