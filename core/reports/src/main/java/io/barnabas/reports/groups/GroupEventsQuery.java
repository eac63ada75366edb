package io.barnabas.reports.groups;

import io.barnabas.reports.Query;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Asks a node for the events of the groups that it coordinates, and that the caller may describe.
 *
 * @param sinceMs the earliest time, inclusive
 * @param untilMs the latest time, exclusive
 * @param after a cursor, which selects the oldest events after it. Without a cursor, the newest
 *     events are selected. It merges the cursors of all nodes' previous reports, with the maximum
 *     for each partition
 * @param limit the maximum number of events in the report, up to {@link #MAX_LIMIT}
 */
public record GroupEventsQuery(
    Optional<String> group,
    OptionalLong sinceMs,
    OptionalLong untilMs,
    Optional<Map<Integer, Long>> after,
    int limit)
    implements Query<GroupEventsReport> {
  public static final int MAX_LIMIT = 2_000;
}
