package io.barnabas.log.partition;

import java.util.Optional;

/**
 * The result of a search for a record by timestamp.
 *
 * @param offset the record's offset, or -1 if none was found
 * @param timestampMs the record's timestamp, or -1 if none was found
 * @param leaderEpoch the leader epoch of the record's batch
 */
public record OffsetAndTimestamp(long offset, long timestampMs, Optional<Integer> leaderEpoch) {}
