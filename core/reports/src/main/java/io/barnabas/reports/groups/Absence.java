package io.barnabas.reports.groups;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The time since a group's last member left. Scheduled jobs and consumers that scale to zero are
 * absent most of the time, so an absence is judged by the earlier ones in the group's history.
 *
 * @param departure the event that left the group empty
 * @param longestEarlierMs the longest absence that has ended; empty if the history has none
 */
public record Absence(GroupEvent departure, OptionalLong longestEarlierMs) {
  /**
   * The absence of a group without members. Empty if its history has no member.
   *
   * @param events oldest first
   */
  public static Optional<Absence> of(List<GroupEvent> events) {
    OptionalLong longestMs = OptionalLong.empty();
    OptionalLong emptySinceMs = OptionalLong.empty();
    for (GroupEvent event : events) {
      if (event.leavesGroupEmpty()) {
        emptySinceMs = OptionalLong.of(event.timeMs());
      } else if (event.cause() == GroupCause.MEMBER_JOINED && emptySinceMs.isPresent()) {
        long absentMs = event.timeMs() - emptySinceMs.getAsLong();
        longestMs = OptionalLong.of(Math.max(longestMs.orElse(0), absentMs));
        emptySinceMs = OptionalLong.empty();
      }
    }
    OptionalLong longestEarlierMs = longestMs;
    return GroupEvent.lastTrigger(events.reversed().stream())
        .map(last -> new Absence(last, longestEarlierMs));
  }

  /** Whether the last member hung or crashed, rather than closed its consumer. */
  public boolean followsFailure() {
    return departure.isSlowPoll() || departure.cause().isTimeout();
  }

  /** Whether the members should be back by now. */
  public boolean isOverdue(long nowMs) {
    long leastMs = followsFailure() ? 0 : Patience.ABSENCE_MS;
    return departure.isSlowPoll()
        || nowMs - departure.timeMs() >= Math.max(leastMs, 2 * longestEarlierMs.orElse(0));
  }
}
