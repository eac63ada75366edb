package io.barnabas.replica;

import java.util.OptionalInt;

/**
 * A request for the records of one partition.
 *
 * @param fetchOffset the first offset to return
 * @param maxBytes the limit, which only a first batch may exceed, if {@code atLeastOneBatch}
 * @param currentLeaderEpoch the leader epoch that the reader knows, if it states one
 * @param lastFetchedEpoch the epoch of the reader's last record, if it states one
 * @param upTo the end of the readable range
 * @param leaderOnly whether only the leader may respond, not an in-sync follower
 * @param readerStart the start offset of the reader's own log; -1 if it has none
 */
public record FetchSpec(
    long fetchOffset,
    int maxBytes,
    boolean atLeastOneBatch,
    OptionalInt currentLeaderEpoch,
    OptionalInt lastFetchedEpoch,
    ReadLimit upTo,
    boolean leaderOnly,
    long readerStart) {}
