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
 * @param sinceMs the earliest time, included
 * @param untilMs the latest time, excluded
 * @param after a cursor: asks for the oldest events after it. Without one, the newest are asked for
 * @param currentOnly selects only the events that explain the present state: a partition's latest
 *     leader, each replica's absence from the ISR, and a node's latest change of each sort
 * @param limit the most events in the report, from 1 to {@link #MAX_LIMIT}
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

  /** The newest events of all partitions and nodes. */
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

  /** Of one partition of a topic, or of all. */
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

  /** Continues at a report's cursor; 0 is before all events. */
  public EventsQuery following(long cursor) {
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
