package io.barnabas.replica;

import java.util.OptionalInt;

/**
 * The parameters for reading the records of one partition.
 *
 * @param fetchOffset the first offset to return
 * @param maxBytes the size limit of the result
 * @param atLeastOneBatch whether the first batch is returned even if it exceeds {@code maxBytes}
 * @param currentLeaderEpoch the leader epoch that the reader knows, if it has sent one
 * @param lastFetchedEpoch the leader epoch of the reader's last record, if it has sent one
 * @param limit the end of the range that the reader may read
 * @param leaderOnly whether only the leader may respond, and not an in-sync follower
 * @param readerLogStartOffset the log start offset of a reader that is a follower; -1 for other
 *     readers
 */
public record FetchSpec(
    long fetchOffset,
    int maxBytes,
    boolean atLeastOneBatch,
    OptionalInt currentLeaderEpoch,
    OptionalInt lastFetchedEpoch,
    ReadLimit limit,
    boolean leaderOnly,
    long readerLogStartOffset) {
  FetchSpec withMaxBytes(int bytes) {
    return new FetchSpec(
        fetchOffset,
        bytes,
        atLeastOneBatch,
        currentLeaderEpoch,
        lastFetchedEpoch,
        limit,
        leaderOnly,
        readerLogStartOffset);
  }
}
