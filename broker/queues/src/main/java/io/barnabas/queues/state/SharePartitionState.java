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
  /** The placeholder state of a share partition before its first initialization. */
  static final SharePartitionState ABSENT =
      new SharePartitionState(-1, 0, -1, StoredRanges.EMPTY, -1, 0);

  /**
   * Returns an empty state with a new state epoch and start offset. The leader epoch is kept, so
   * that deposed leaders stay fenced.
   */
  SharePartitionState reset(int newStateEpoch, long newStartOffset) {
    return new SharePartitionState(
        newStateEpoch, leaderEpoch, newStartOffset, StoredRanges.EMPTY, snapshotEpoch, updates);
  }

  /**
   * Returns the state with a leader's write merged in. The start offset, the leader epoch and each
   * record's delivery state only move forward.
   */
  SharePartitionState updated(int writerEpoch, long writtenStart, List<StateRange> written) {
    long start = Math.max(startOffset, writtenStart);
    StoredRanges merged = ranges.withoutOffsetsBelow(start);
    for (StateRange range : written) {
      if (range.lastOffset() >= start) {
        merged =
            merged.merge(
                range.withOffsets(Math.max(start, range.firstOffset()), range.lastOffset()));
      }
    }
    return new SharePartitionState(
        stateEpoch, Math.max(leaderEpoch, writerEpoch), start, merged, snapshotEpoch, updates + 1);
  }

  /**
   * Returns the state as of a new snapshot: the snapshot epoch rises, and the count of updates
   * restarts at 0.
   */
  SharePartitionState snapshotted() {
    return new SharePartitionState(
        stateEpoch, leaderEpoch, startOffset, ranges, snapshotEpoch + 1, 0);
  }

  int deliveryCompleteCount() {
    return startOffset < 0 ? -1 : Math.clamp(ranges.finishedCount(), 0, Integer.MAX_VALUE);
  }
}
