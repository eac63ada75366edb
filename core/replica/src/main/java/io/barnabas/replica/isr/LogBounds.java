package io.barnabas.replica.isr;

/**
 * The range of records on a follower's disk, as it states it.
 *
 * @param start the first offset; -1 if the follower states none
 * @param end the offset after the last record
 */
public record LogBounds(long start, long end) {
  /** Whether a consumer may begin to read at this offset. */
  boolean have(long offset) {
    return start >= 0 && start <= offset && offset <= end;
  }
}
