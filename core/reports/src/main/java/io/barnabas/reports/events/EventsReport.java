package io.barnabas.reports.events;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The events that an {@link EventsQuery} selects.
 *
 * @param events oldest first
 * @param cursor where {@link EventsQuery#following} continues, on any broker
 * @param more whether the limit left events out: newer ones if the query had a cursor, else older
 * @param dropped whether the bounded history has dropped any event after the query's cursor
 * @param beganMs when the cluster began to keep a history. Nothing is known of earlier changes
 * @param unavailable why the cluster keeps no history, and what to do, as sentences
 */
public record EventsReport(
    List<Event> events,
    long cursor,
    boolean more,
    boolean dropped,
    OptionalLong beganMs,
    Optional<String> unavailable) {}
