package io.barnabas.log.partition;

/**
 * The result of an append to a log.
 *
 * @param logAppendTimeMs the log append time that the records got, or -1 if they kept their own
 *     timestamps
 * @param logStartOffset the log start offset at the time of the append
 * @param duplicate whether the log already had the batch. The offsets are then those of the first
 *     append
 */
public record Appended(
    long firstOffset,
    long lastOffset,
    long logAppendTimeMs,
    long logStartOffset,
    boolean duplicate) {
  Appended withLogAppendTime(long timeMs) {
    return new Appended(firstOffset, lastOffset, timeMs, logStartOffset, duplicate);
  }
}
