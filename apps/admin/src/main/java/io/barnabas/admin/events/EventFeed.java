package io.barnabas.admin.events;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import io.barnabas.reports.groups.GroupEventsQuery;
import io.barnabas.reports.groups.GroupEventsReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads the latest events, and then follows the new ones. It continues at positions in replicated
 * logs, which mean the same on every node, so a failover neither loses nor repeats an event. Not
 * thread-safe.
 */
public final class EventFeed {
  public static final int DEFAULT_LIMIT = 100;
  public static final int MAX_LIMIT = EventsQuery.MAX_LIMIT;

  private static final int PAGE_EVENTS = 500;

  private final Reports reports;
  private final EventFilter filter;

  private long clusterCursor;

  /**
   * The position up to which group events have been read, by partition of {@code
   * __consumer_offsets}.
   */
  private final Map<Integer, Long> groupCursors = new HashMap<>();

  public EventFeed(Reports reports, EventFilter filter) {
    this.reports = reports;
    this.filter = filter;
  }

  /**
   * The latest events.
   *
   * @throws RuntimeException if no node reports any history
   */
  public EventList latest(int limit) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new InvalidArgumentException("The limit must be 1 to %s.".formatted(MAX_LIMIT));
    }
    EventList all = read(limit, false);
    int surplus = Math.max(0, all.events().size() - limit);
    return new EventList(
        all.events().subList(surplus, all.events().size()),
        all.more() || surplus > 0,
        all.unknowns());
  }

  /** Returns the next page of events, which follow those that earlier calls returned. */
  public EventList next() {
    return read(PAGE_EVENTS, true);
  }

  /**
   * Reads the latest events or, if {@code follows} is set, those after the cursors. The cursors
   * advance only after all queries have returned, so that a failure loses no event.
   */
  private EventList read(int limit, boolean follows) {
    Optional<ClusterHistory> cluster =
        filter.includesCluster()
            ? Optional.of(ClusterHistory.read(reports, clusterQuery(limit, follows)))
            : Optional.empty();
    Optional<Responses<GroupEventsReport>> groups =
        filter.includesGroups()
            ? Optional.of(reports.askAll(groupQuery(limit, follows)))
            : Optional.empty();
    if (!follows) {
      cluster
          .<Responses<?>>map(ClusterHistory::responses)
          .or(() -> groups)
          .ifPresent(Responses::firstOrThrow);
    }
    List<EventList> parts = new ArrayList<>();
    cluster.ifPresent(history -> parts.add(advanceCursorsAndList(history, follows)));
    groups.ifPresent(responses -> parts.add(advanceCursorsAndList(responses)));
    return new EventList(
        mergeByTime(parts.stream().map(EventList::events).toList()),
        parts.stream().anyMatch(EventList::more),
        parts.stream().flatMap(part -> part.unknowns().stream()).distinct().toList());
  }

  private EventsQuery clusterQuery(int limit, boolean follows) {
    return new EventsQuery(
        filter.subject().map(EventSubject::kinds).orElse(Set.of()),
        filter.topic(),
        filter.partition(),
        filter.node(),
        filter.sinceMs(),
        filter.untilMs(),
        follows ? OptionalLong.of(clusterCursor) : OptionalLong.empty(),
        false,
        limit);
  }

  private GroupEventsQuery groupQuery(int limit, boolean follows) {
    return new GroupEventsQuery(
        filter.group(),
        filter.sinceMs(),
        filter.untilMs(),
        follows ? Optional.of(Map.copyOf(groupCursors)) : Optional.empty(),
        limit);
  }

  private EventList advanceCursorsAndList(ClusterHistory history, boolean follows) {
    Optional<EventsReport> report = history.newest();
    report.ifPresent(each -> clusterCursor = Math.max(clusterCursor, each.cursor()));
    List<Unknown> unknowns = new ArrayList<>(history.unknowns());
    if (follows && report.filter(EventsReport::dropped).isPresent()) {
      unknowns.add(
          new Unknown(
              Unknown.Reason.TRUNCATED,
              "The history is bounded, and has dropped events before they were read."));
    }
    return new EventList(history.events(), report.filter(EventsReport::more).isPresent(), unknowns);
  }

  /**
   * Merges the brokers' group events and advances the group cursors. Duplicates are dropped,
   * because during a failover the old and the new coordinator may both report an event.
   */
  private EventList advanceCursorsAndList(Responses<GroupEventsReport> responses) {
    List<GroupEventsReport> all = List.copyOf(responses.byNode().values());
    all.forEach(each -> each.cursor().forEach((id, at) -> groupCursors.merge(id, at, Math::max)));
    Set<Event> seen = new HashSet<>();
    return new EventList(
        mergeByTime(
            all.stream().map(it -> it.events().stream().filter(seen::add).toList()).toList()),
        all.stream().anyMatch(GroupEventsReport::more),
        Unknown.of(responses.missing()));
  }

  /**
   * Merges lists by time. Each keeps its order, also if its clock went back at a failover: an event
   * counts as no earlier than the one before it.
   */
  static List<Event> mergeByTime(List<List<Event>> lists) {
    record Timed(long timeMs, Event event) {}
    List<Timed> all = new ArrayList<>();
    for (List<Event> list : lists) {
      long latestMs = Long.MIN_VALUE;
      for (Event event : list) {
        latestMs = Math.max(latestMs, event.timeMs());
        all.add(new Timed(latestMs, event));
      }
    }
    return all.stream().sorted(Comparator.comparingLong(Timed::timeMs)).map(Timed::event).toList();
  }
}
