package io.barnabas.log.partition;

import java.util.Optional;

/**
 * A record that was searched by its time.
 *
 * @param offset of the record, or -1
 * @param timestampMs of the record, or -1
 * @param leaderEpoch of its batch
 */
public record OffsetAndTimestamp(long offset, long timestampMs, Optional<Integer> leaderEpoch) {}
