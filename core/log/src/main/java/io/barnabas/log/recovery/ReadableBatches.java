package io.barnabas.log.recovery;

import java.util.List;
import java.util.OptionalInt;

/**
 * Batches of one leader epoch that a replica offers to a damaged one, as a stretch of a segment's
 * file. A stretch without bytes says that the replica has no records at these offsets, as after
 * compaction.
 *
 * @param fromOffset the first offset that the stretch accounts for
 * @param endOffset behind the last one
 * @param witnessOffset an offset at or behind the stretch's last batch at which the replica has a
 *     record of this leader epoch. Two logs that agree there agree on everything before it
 * @param epochBefore of the batch that ends at the first offset; empty if that one is not readable
 * @param isSetAside whether the segment is in the folder that the replica has set aside
 * @param isCommitted whether the batches are below the replica's high watermark
 * @param lostOffsets the gaps in the stretch that are a loss which no operator has accepted yet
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
  /** Returns a copy with other {@code lostOffsets}. */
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
