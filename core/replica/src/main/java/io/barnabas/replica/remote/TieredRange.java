package io.barnabas.replica.remote;

/**
 * The committed range of a partition's offsets in tiered storage. Neither bound ever falls.
 *
 * @param startOffset all records below it are deleted, also on the replicas' disks
 * @param endOffset the offset after the last tiered record; it equals the start offset if there is
 *     none
 * @param lastEpoch the leader epoch of the last tiered batch; it has no meaning if there is none
 */
public record TieredRange(long startOffset, long endOffset, int lastEpoch) {
  public static final TieredRange NONE = new TieredRange(0, 0, -1);

  public boolean isEmpty() {
    return startOffset >= endOffset;
  }

  /**
   * Whether this range has records, and a local log with the given start offset continues it
   * without a gap.
   */
  public boolean isContinuedAt(long localStart) {
    return !isEmpty() && localStart <= endOffset;
  }
}
