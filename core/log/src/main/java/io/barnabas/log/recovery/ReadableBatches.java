package io.barnabas.log.recovery;

import java.util.List;
import java.util.OptionalInt;

/**
 * Consecutive batches of one leader epoch that a replica offers to a damaged replica, as a byte
 * range of a segment file. A range without bytes states that the replica has no records at these
 * offsets, as after compaction.
 *
 * @param fromOffset the first offset that the range covers
 * @param endOffset the offset after the last that it covers
 * @param witnessOffset an offset in or after the range's last batch at which the replica has a
 *     record of this leader epoch. Two logs that agree there agree on everything before it
 * @param epochBefore the leader epoch of the batch that ends at {@code fromOffset}, or empty if
 *     that batch is unreadable
 * @param isSetAside whether the segment is in the folder that the replica has set aside
 * @param isCommitted whether the batches are below the replica's high watermark
 * @param lostOffsets the gaps in the range that are a loss which no operator has accepted yet
 */
public record ReadableBatches(
    long segmentBaseOffset,
    int position,
    int sizeBytes,
    long fromOffset,
    long endOffset,
    int leaderEpoch,
    long witnessOffset,
    OptionalInt epochBefore,
    boolean isSetAside,
    boolean isCommitted,
    List<OffsetRange> lostOffsets) {
  public ReadableBatches withLostOffsets(List<OffsetRange> offsets) {
    return new ReadableBatches(
        segmentBaseOffset,
        position,
        sizeBytes,
        fromOffset,
        endOffset,
        leaderEpoch,
        witnessOffset,
        epochBefore,
        isSetAside,
        isCommitted,
        List.copyOf(offsets));
  }
}
