package io.barnabas.reports.events;

import java.util.List;

/**
 * The events that explain the current state of the partitions in a {@link CausesQuery}; none if the
 * cluster keeps no history.
 *
 * @param omitted the number of events that did not fit into the report
 */
public record CausesReport(List<Event> events, int omitted) {}
