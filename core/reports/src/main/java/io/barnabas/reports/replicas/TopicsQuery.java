package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;

/**
 * Asks for the topics that the caller may describe, in the order of their names.
 *
 * @param contains a part of the name, in any case; may be empty
 * @param after the last name of the previous report; empty for the first
 */
public record TopicsQuery(String contains, String after) implements Query<TopicsReport> {}
