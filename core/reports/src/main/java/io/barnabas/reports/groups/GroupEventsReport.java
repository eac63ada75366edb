package io.barnabas.reports.groups;

import io.barnabas.reports.events.Event;
import java.util.List;
import java.util.Map;

/**
 * The group events that a {@link GroupEventsQuery} selects on one node.
 *
 * @param events oldest first
 * @param cursor the last sequence number of each partition of {@code __consumer_offsets} that had
 *     events. It stays valid when another node coordinates the partition
 * @param more whether the limit excluded events: newer ones if the query had a cursor, and
 *     otherwise older ones
 */
public record GroupEventsReport(List<Event> events, Map<Integer, Long> cursor, boolean more) {}
