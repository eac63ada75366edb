package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;

/**
 * Asks for the topics that the caller may describe, in the order of their names.
 *
 * @param contains selects the topics whose name contains this text, ignoring case; may be empty
 * @param after the last name of the previous page; empty for the first page
 */
public record TopicsQuery(String contains, String after) implements Query<TopicsReport> {}
