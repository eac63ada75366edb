package io.barnabas.tiering.format;

/**
 * An uploaded segment.
 *
 * @param endOffset the next segment's base offset. Compaction may have left a gap before it.
 * @param lastEpoch the leader epoch in the last batch; -1 if it has none
 * @param sizeBytes of the batches
 * @param indexBytes the length of the index object
 * @param maxTimestampMs -1 if no record has a timestamp
 */
public record RemoteSegment(
    SegmentId id,
    long endOffset,
    int lastEpoch,
    long sizeBytes,
    int indexBytes,
    long maxTimestampMs) {
  public long baseOffset() {
    return id.baseOffset();
  }

  /**
   * Returns this segment with its end offset lowered to an offset, from which the next segment has
   * the records too. The objects stay the same.
   */
  public RemoteSegment truncatedTo(long offset) {
    return new RemoteSegment(
        id, Math.min(endOffset, offset), lastEpoch, sizeBytes, indexBytes, maxTimestampMs);
  }
}
