package io.barnabas.reports.events;

import java.util.List;

/**
 * The events that a {@link CausesQuery} selects; none if the cluster keeps no history.
 *
 * @param omitted how many did not fit
 */
public record CausesReport(List<Event> events, int omitted) {}
