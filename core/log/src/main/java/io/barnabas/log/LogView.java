package io.barnabas.log;

/**
 * A snapshot of a log's offsets.
 *
 * @param logStartOffset the first offset that may be read
 * @param logEndOffset the offset that the next record gets
 * @param acknowledgedEnd the offset below which all records are flushed as far as {@code
 *     flush.messages} requires
 */
public record LogView(long logStartOffset, long logEndOffset, long acknowledgedEnd) {}
