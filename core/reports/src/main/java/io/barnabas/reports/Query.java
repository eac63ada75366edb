package io.barnabas.reports;

/**
 * A request that changes nothing. Its response is a report.
 *
 * @param <R> the report's record
 */
public interface Query<R> extends OperationRequest<R> {
  /** The limit for a response's JSON. A report that can grow shortens itself, and says so. */
  int MAX_REPORT_BYTES = 2 << 20;
}
