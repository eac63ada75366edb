package io.barnabas.groups.history;

import io.barnabas.coordinator.Bytes;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The recent events of one group. They are kept encoded, which needs a quarter of the heap that
 * objects would.
 *
 * @param encoded the encoded events, newest first
 * @param rebalanceSinceMs the wall-clock start of the current rebalance; empty if there is none
 * @param lastAwaitedMember the member that the current rebalance most recently waited for; kept
 *     only in memory
 */
public record GroupHistory(
    Bytes encoded, OptionalLong rebalanceSinceMs, Optional<MemberName> lastAwaitedMember) {
  public static final GroupHistory NONE =
      new GroupHistory(Bytes.EMPTY, OptionalLong.empty(), Optional.empty());

  /**
   * This many offset-change events are kept in a group's history, however many rebalance events
   * follow.
   */
  private static final int KEPT_OFFSET_EVENTS = 8;

  /** The events, oldest first. */
  public List<GroupEvent> events() {
    return newestFirst().toList().reversed();
  }

  /** Returns the group's events, newest first, decoding each one lazily. */
  public Stream<GroupEvent> newestFirst() {
    return HistoryRecords.events(encoded);
  }

  public Optional<GroupEvent> newest() {
    return newestFirst().findFirst();
  }

  /**
   * Returns the history with an event added and old events dropped until it fits the size limit.
   * The new event is always kept.
   */
  public GroupHistory with(GroupEvent event, int maxBytes) {
    List<GroupEvent> older = new ArrayList<>(events());
    int bytes = encoded.size() + HistoryRecords.encode(List.of(event)).size();
    while (bytes > maxBytes && !older.isEmpty()) {
      bytes -= HistoryRecords.encode(List.of(older.remove(indexOfEventToDrop(older)))).size();
    }
    older.add(event);
    return with(older);
  }

  private static int indexOfEventToDrop(List<GroupEvent> events) {
    Predicate<GroupEvent> isOfOffsets = it -> it.kind() == GroupEvent.Kind.OFFSETS_CHANGED;
    boolean dropsOffsets = events.stream().filter(isOfOffsets).count() > KEPT_OFFSET_EVENTS;
    for (int i = 0; i < events.size(); i++) {
      if (isOfOffsets.test(events.get(i)) == dropsOffsets) {
        return i;
      }
    }
    return 0;
  }

  /**
   * Returns a copy of the history whose events are replaced by the given ones, which are listed
   * oldest first.
   */
  public GroupHistory with(List<GroupEvent> events) {
    return new GroupHistory(
        HistoryRecords.encode(events.reversed()), rebalanceSinceMs, lastAwaitedMember);
  }

  /**
   * Returns a copy of the history in which a rebalance has been running since the given time, or
   * none is running if the time is empty.
   */
  public GroupHistory withRebalanceStart(OptionalLong sinceMs) {
    return new GroupHistory(encoded, sinceMs, Optional.empty());
  }

  public GroupHistory withAwaitedMember(MemberName member) {
    return new GroupHistory(encoded, rebalanceSinceMs, Optional.of(member));
  }
}
