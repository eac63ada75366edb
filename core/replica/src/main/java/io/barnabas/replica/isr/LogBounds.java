package io.barnabas.replica.isr;

/**
 * The range of durable records in a replica's log, as a follower reports it in a fetch request.
 *
 * @param start the log start offset, or -1 if the follower has not reported one
 * @param end the offset after the last durable record
 */
public record LogBounds(long start, long end) {
  /**
   * Whether the offset is within these bounds, including the end, so that a consumer could start
   * reading there.
   */
  boolean contains(long offset) {
    return start >= 0 && start <= offset && offset <= end;
  }
}
