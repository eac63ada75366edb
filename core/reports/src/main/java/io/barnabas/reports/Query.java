package io.barnabas.reports;

/**
 * A request for a report. Each kind is a record, whose simple name identifies it on the wire.
 *
 * @param <R> the record that answers it
 */
public interface Query<R> {
  /** The limit for a query's JSON. */
  int MAX_BYTES = 256 << 10;

  /** The limit for a report's JSON. A report that can grow shortens itself, and says so. */
  int MAX_REPORT_BYTES = 2 << 20;

  Class<R> reportType();
}
