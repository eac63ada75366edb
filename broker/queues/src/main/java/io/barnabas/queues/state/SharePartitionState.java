package io.barnabas.queues.state;

import java.util.List;

/**
 * What the coordinator stores for one share partition.
 *
 * @param startOffset -1 until it is chosen
 * @param snapshotEpoch numbers the snapshots
 * @param updates the number of update records since the last snapshot
 */
record SharePartitionState(
    int stateEpoch,
    int leaderEpoch,
    long startOffset,
    StoredRanges ranges,
    int snapshotEpoch,
    int updates) {
  /** Precedes the first initialization. */
  static final SharePartitionState ABSENT =
      new SharePartitionState(-1, 0, -1, StoredRanges.EMPTY, -1, 0);

  /** A new beginning. Deposed leaders stay fenced. */
  SharePartitionState reset(int newStateEpoch, long newStartOffset) {
    return new SharePartitionState(
        newStateEpoch, leaderEpoch, newStartOffset, StoredRanges.EMPTY, snapshotEpoch, updates);
  }

  /** The state after an update record. Nothing in it goes back. */
  SharePartitionState updated(int writerEpoch, long writtenStart, List<StateRange> written) {
    long start = Math.max(startOffset, writtenStart);
    StoredRanges merged = ranges.from(start);
    for (StateRange range : written) {
      if (range.lastOffset() >= start) {
        merged = merged.merge(range.over(Math.max(start, range.firstOffset()), range.lastOffset()));
      }
    }
    return new SharePartitionState(
        stateEpoch, Math.max(leaderEpoch, writerEpoch), start, merged, snapshotEpoch, updates + 1);
  }

  /** The same state as its next snapshot has it. */
  SharePartitionState snapshotted() {
    return new SharePartitionState(
        stateEpoch, leaderEpoch, startOffset, ranges, snapshotEpoch + 1, 0);
  }

  int deliveryCompleteCount() {
    return startOffset < 0 ? -1 : Math.clamp(ranges.finishedCount(), 0, Integer.MAX_VALUE);
  }
}
