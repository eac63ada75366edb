package io.barnabas.replica.remote;

/**
 * The committed offsets of a partition in tiered storage. Neither bound ever falls.
 *
 * @param startOffset all records below it are deleted, also those on the replicas' disks
 * @param endOffset behind the last tiered record; the start offset if there is none
 * @param lastEpoch the leader epoch in the last tiered batch; ignored if there is none
 */
public record TieredRange(long startOffset, long endOffset, int lastEpoch) {
  public static final TieredRange NONE = new TieredRange(0, 0, -1);

  public boolean isEmpty() {
    return startOffset >= endOffset;
  }

  /** Whether it has records, and a log with this start offset follows them without a gap. */
  public boolean isContinuedAt(long localStart) {
    return !isEmpty() && localStart <= endOffset;
  }
}
