package io.barnabas.admin.events;

import io.barnabas.admin.explain.Unknown;
import io.barnabas.reports.events.Event;
import java.util.List;

/**
 * Events of partitions, nodes and groups.
 *
 * @param events oldest first
 * @param more whether the limit left events out
 * @param unknowns why events may be missing
 */
public record EventList(List<Event> events, boolean more, List<Unknown> unknowns) {}
