package io.barnabas.reports.schemas;

import io.barnabas.reports.Query;

/**
 * Asks a broker how many records of {@code _schemas} its registry does not serve in full. Unlike a
 * {@link SchemaRequest}, it never waits for the topic's leader, so the status can always ask.
 */
public record UnsupportedCountQuery() implements Query<UnsupportedCountQuery.Report> {
  /**
   * The number of records of {@code _schemas} that a broker's registry does not fully serve. It is
   * 0 if the broker has no registry, or has not read the topic yet.
   */
  public record Report(long count) {}
}
