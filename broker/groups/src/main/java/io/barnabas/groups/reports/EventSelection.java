package io.barnabas.groups.reports;

import io.barnabas.groups.history.GroupHistory;
import io.barnabas.reports.Query;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupEventsQuery;
import io.barnabas.reports.groups.GroupEventsReport;
import io.barnabas.reports.json.Json;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Picks the events for one query from many histories, and holds no more than its limit. */
final class EventSelection {
  private static final int MAX_BYTES = Query.MAX_REPORT_BYTES / 2;

  private record Found(String group, int partition, GroupEvent event) {}

  private final GroupEventsQuery query;
  private final int limit;
  private final boolean follows;

  /**
   * The selected events, in order of priority: oldest first if the query continues from a cursor,
   * and otherwise newest first.
   */
  private final TreeSet<Found> found;

  /**
   * The sequence number to continue after, for each partition of {@code __consumer_offsets}. For a
   * query without a cursor it is past all existing events, even those that the report omits.
   */
  private final Map<Integer, Long> cursor = new HashMap<>();

  private boolean more;

  EventSelection(GroupEventsQuery query) {
    this.query = query;
    limit = Math.clamp(query.limit(), 1, GroupEventsQuery.MAX_LIMIT);
    follows = query.after().isPresent();
    Comparator<Found> oldestFirst =
        Comparator.<Found>comparingLong(it -> it.event().sequence())
            .thenComparingInt(Found::partition);
    found = new TreeSet<>(follows ? oldestFirst : oldestFirst.reversed());
  }

  /**
   * Adds a group's matching events to the selection, decoding only those that are new enough.
   *
   * @param partition the partition of {@code __consumer_offsets} that stores the group
   */
  void add(String group, int partition, GroupHistory history) {
    if (!follows) {
      history.newest().ifPresent(event -> cursor.merge(partition, event.sequence(), Math::max));
    }
    long after = query.after().map(cursor -> cursor.get(partition)).orElse(Long.MIN_VALUE);
    for (Iterator<GroupEvent> events = history.newestFirst().iterator(); events.hasNext(); ) {
      GroupEvent event = events.next();
      if (event.sequence() <= after || event.timeMs() < query.sinceMs().orElse(Long.MIN_VALUE)) {
        return;
      }
      Found next = new Found(group, partition, event);
      if (event.timeMs() < query.untilMs().orElse(Long.MAX_VALUE)
          && found.add(next)
          && found.size() > limit) {
        more = true;
        if (next.equals(found.pollLast()) && !follows) {
          return;
        }
      }
    }
  }

  GroupEventsReport report(Predicate<String> isVisibleTopic) {
    Iterable<Event> wanted =
        () ->
            found.stream()
                .map(it -> it.event().withVisibleTopicsOnly(isVisibleTopic).asEvent(it.group()))
                .iterator();
    List<Event> events = Json.prefixThatFits(wanted, MAX_BYTES);
    found.stream()
        .limit(events.size())
        .forEach(it -> cursor.merge(it.partition(), it.event().sequence(), Math::max));
    return new GroupEventsReport(
        follows ? events : events.reversed(), cursor, more || events.size() < found.size());
  }
}
