package io.barnabas.reports;

/**
 * A request that changes nothing. Its response is a report.
 *
 * @param <R> the report's record
 */
public interface Query<R> extends OperationRequest<R> {
  /**
   * The maximum size of a report's JSON. A report that can grow must truncate its lists, and
   * indicate that it has.
   */
  int MAX_REPORT_BYTES = 2 << 20;
}
