package io.barnabas.log.partition;

/**
 * The outcome of an append.
 *
 * @param logAppendTimeMs the time given to the records, or -1 when they kept their own
 * @param logStartOffset the log's first offset at that moment
 * @param duplicate whether the log had the batch already; the offsets are those of the first append
 */
public record Appended(
    long firstOffset,
    long lastOffset,
    long logAppendTimeMs,
    long logStartOffset,
    boolean duplicate) {
  Appended at(long timeMs) {
    return new Appended(firstOffset, lastOffset, timeMs, logStartOffset, duplicate);
  }
}
