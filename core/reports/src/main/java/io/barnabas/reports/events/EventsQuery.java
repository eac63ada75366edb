package io.barnabas.reports.events;

import io.barnabas.reports.Query;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Asks any broker for the events of partitions and nodes that pass all filters. The caller sees the
 * events of a topic with Describe on it, and those of nodes with Describe on the cluster.
 *
 * @param kinds empty for all kinds
 * @param node selects the events that changed this node or its replicas, or that it caused
 * @param sinceMs the earliest time, inclusive
 * @param untilMs the latest time, exclusive
 * @param after a cursor, which selects the oldest events after it. Without a cursor, the newest
 *     events are selected
 * @param currentOnly selects only the events that explain the current state: a partition's latest
 *     leader, each replica's absence from the ISR, and a node's latest change of each kind
 * @param limit the maximum number of events in the report, from 1 to {@link #MAX_LIMIT}
 */
public record EventsQuery(
    Set<EventKind> kinds,
    Optional<String> topic,
    OptionalInt partition,
    OptionalInt node,
    OptionalLong sinceMs,
    OptionalLong untilMs,
    OptionalLong after,
    boolean currentOnly,
    int limit)
    implements Query<EventsReport> {
  public static final int MAX_LIMIT = 2_000;

  /** Returns an unfiltered query for the newest events of all partitions and nodes. */
  public static EventsQuery latest(int limit) {
    return new EventsQuery(
        Set.of(),
        Optional.empty(),
        OptionalInt.empty(),
        OptionalInt.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        false,
        limit);
  }

  public EventsQuery ofKinds(Set<EventKind> some) {
    return new EventsQuery(
        some, topic, partition, node, sinceMs, untilMs, after, currentOnly, limit);
  }

  /**
   * Returns a copy of this query that selects the events of one topic, and of only one partition if
   * a number is given.
   */
  public EventsQuery ofTopic(String name, OptionalInt number) {
    return new EventsQuery(
        kinds, Optional.of(name), number, node, sinceMs, untilMs, after, currentOnly, limit);
  }

  public EventsQuery ofNode(int id) {
    return new EventsQuery(
        kinds, topic, partition, OptionalInt.of(id), sinceMs, untilMs, after, currentOnly, limit);
  }

  public EventsQuery between(OptionalLong since, OptionalLong until) {
    return new EventsQuery(kinds, topic, partition, node, since, until, after, currentOnly, limit);
  }

  /**
   * Returns a copy of this query that selects the events after a previous report's cursor. A cursor
   * of 0 is before all events.
   */
  public EventsQuery afterCursor(long cursor) {
    return new EventsQuery(
        kinds,
        topic,
        partition,
        node,
        sinceMs,
        untilMs,
        OptionalLong.of(cursor),
        currentOnly,
        limit);
  }

  public EventsQuery current() {
    return new EventsQuery(kinds, topic, partition, node, sinceMs, untilMs, after, true, limit);
  }
}
