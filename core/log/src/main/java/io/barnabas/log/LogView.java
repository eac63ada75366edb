package io.barnabas.log;

/**
 * A partition's bounds at one moment.
 *
 * @param logStartOffset the first offset that may be read
 * @param logEndOffset the offset that the next record gets
 * @param acknowledgedEnd all records below it may be acknowledged
 */
public record LogView(long logStartOffset, long logEndOffset, long acknowledgedEnd) {}
