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
 * The recent events of one group. They are kept encoded, which takes a quarter of the heap.
 *
 * @param encoded the events, newest first
 * @param rebalanceSinceMs when the running rebalance began
 * @param late the member that this rebalance last waited for; not in the records
 */
public record GroupHistory(
    Bytes encoded, OptionalLong rebalanceSinceMs, Optional<MemberName> late) {
  public static final GroupHistory NONE =
      new GroupHistory(Bytes.EMPTY, OptionalLong.empty(), Optional.empty());

  /** So many changes of offsets outlast any number of rebalances. */
  private static final int KEPT_OFFSET_EVENTS = 8;

  /** The events, oldest first. */
  public List<GroupEvent> events() {
    return newestFirst().toList().reversed();
  }

  /** Decodes each event only when it is needed. */
  public Stream<GroupEvent> newestFirst() {
    return HistoryRecords.events(encoded);
  }

  public Optional<GroupEvent> newest() {
    return newestFirst().findFirst();
  }

  /** Adds an event, and drops old ones until all fit. The new one always stays. */
  public GroupHistory with(GroupEvent event, int maxBytes) {
    List<GroupEvent> older = new ArrayList<>(events());
    int bytes = encoded.size() + HistoryRecords.encode(List.of(event)).size();
    while (bytes > maxBytes && !older.isEmpty()) {
      bytes -= HistoryRecords.encode(List.of(older.remove(leastNeeded(older)))).size();
    }
    older.add(event);
    return with(older);
  }

  private static int leastNeeded(List<GroupEvent> events) {
    Predicate<GroupEvent> isOfOffsets = it -> it.kind() == GroupEvent.Kind.OFFSETS_CHANGED;
    boolean dropsOffsets = events.stream().filter(isOfOffsets).count() > KEPT_OFFSET_EVENTS;
    for (int i = 0; i < events.size(); i++) {
      if (isOfOffsets.test(events.get(i)) == dropsOffsets) {
        return i;
      }
    }
    return 0;
  }

  /** A history of these events, oldest first. */
  public GroupHistory with(List<GroupEvent> events) {
    return new GroupHistory(HistoryRecords.encode(events.reversed()), rebalanceSinceMs, late);
  }

  /** Begins a rebalance, or ends one. */
  public GroupHistory rebalancing(OptionalLong sinceMs) {
    return new GroupHistory(encoded, sinceMs, Optional.empty());
  }

  public GroupHistory waitingFor(MemberName member) {
    return new GroupHistory(encoded, rebalanceSinceMs, Optional.of(member));
  }
}
