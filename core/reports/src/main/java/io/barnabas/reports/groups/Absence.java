package io.barnabas.reports.groups;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The period since a group's last member left. Scheduled jobs and consumers that scale to zero have
 * no members most of the time, so an absence is compared with the earlier ones in the group's
 * history.
 *
 * @param departure the event that left the group empty
 * @param longestEarlierMs the length of the longest earlier absence; empty if the history has none
 * @param mayBeNewJob whether the history has only short runs, and too few to show their schedule
 */
public record Absence(GroupEvent departure, OptionalLong longestEarlierMs, boolean mayBeNewJob) {
  /** Fewer pauses may be those between the trial runs of a new job. */
  private static final int MIN_PAUSES = 3;

  /** No protocol has a higher generation or group epoch after a group's first member has joined. */
  private static final int FIRST_EPOCH = 2;

  /**
   * Derives the current absence of a group that has no members from its events. Empty if its
   * history shows no change of membership.
   *
   * @param events oldest first
   */
  public static Optional<Absence> of(List<GroupEvent> events) {
    List<Long> pausesMs = new ArrayList<>();
    long longestRunMs = 0;
    long changedMs = 0;
    boolean isEmpty = false;
    boolean hasWholeRun = false;
    for (GroupEvent event : events) {
      if (event.kind() != GroupEvent.Kind.OFFSETS_CHANGED && changedMs == 0) {
        // The history may begin in the middle of a run, whose length is then not known.
        changedMs = event.timeMs();
        hasWholeRun =
            event.cause() == GroupCause.MEMBER_JOINED && event.generation() <= FIRST_EPOCH;
      }
      if (event.leavesGroupEmpty()) {
        longestRunMs = Math.max(longestRunMs, isEmpty ? 0 : event.timeMs() - changedMs);
        changedMs = event.timeMs();
        isEmpty = true;
      } else if (event.cause() == GroupCause.MEMBER_JOINED && isEmpty) {
        pausesMs.add(event.timeMs() - changedMs);
        changedMs = event.timeMs();
        isEmpty = false;
        hasWholeRun = true;
      }
    }
    OptionalLong longestMs = pausesMs.stream().mapToLong(Long::longValue).max();
    boolean mayBeNewJob =
        hasWholeRun && longestRunMs < GroupThresholds.JOB_RUN_MS && pausesMs.size() < MIN_PAUSES;
    return GroupEvent.lastTrigger(events.reversed().stream())
        .map(last -> new Absence(last, longestMs, mayBeNewJob));
  }

  /** Whether the last member hung or crashed, rather than closed its consumer. */
  private boolean followsFailure() {
    return departure.isSlowPoll() || departure.cause().isTimeout();
  }

  /**
   * Returns whether the group has been without members for suspiciously long: twice its longest
   * earlier absence and, unless the last member failed, at least an hour, or longer for what may be
   * a new job. After a member exceeded max.poll.interval.ms, it is always true.
   */
  public boolean isOverdue(long nowMs) {
    long usualMs = mayBeNewJob ? GroupThresholds.NEW_JOB_ABSENCE_MS : GroupThresholds.ABSENCE_MS;
    long leastMs = followsFailure() ? 0 : usualMs;
    return departure.isSlowPoll()
        || nowMs - departure.timeMs() >= Math.max(leastMs, 2 * longestEarlierMs.orElse(0));
  }
}
