package io.barnabas.queues.window;

/**
 * The header of a batch in the log.
 *
 * @param maxTimestampMs negative if the records have no timestamps
 * @param isDeliverable false for markers, empty batches and aborted records that the group must not
 *     see
 */
public record LogBatch(
    long firstOffset, long lastOffset, long maxTimestampMs, boolean isDeliverable) {}
