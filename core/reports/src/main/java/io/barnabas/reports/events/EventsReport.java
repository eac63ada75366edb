package io.barnabas.reports.events;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The events of partitions and nodes that an {@link EventsQuery} selects.
 *
 * @param events oldest first
 * @param cursor the position from which {@link EventsQuery#afterCursor} continues, on any broker
 * @param more whether the limit excluded events: newer ones if the query had a cursor, and
 *     otherwise older ones
 * @param dropped whether the bounded history has discarded any event after the query's cursor
 * @param beganMs when the cluster began to keep a history. Nothing is known of earlier changes
 * @param unavailable sentences that say why the cluster keeps no history, and what to do
 */
public record EventsReport(
    List<Event> events,
    long cursor,
    boolean more,
    boolean dropped,
    OptionalLong beganMs,
    Optional<String> unavailable) {}
