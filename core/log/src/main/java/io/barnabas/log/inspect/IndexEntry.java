package io.barnabas.log.inspect;

/**
 * An entry of one of a segment's indexes. Its offsets are absolute, not relative to the segment.
 */
public sealed interface IndexEntry {
  /** Returns the entry's byte position in the index file. */
  long at();

  /**
   * An entry of an offset index.
   *
   * @param offset the last offset of a batch
   * @param position that batch's byte position in the segment file
   */
  record OfOffset(long at, long offset, long position) implements IndexEntry {}

  /**
   * An entry of a time index: the greatest timestamp in the segment up to an offset.
   *
   * @param offset an offset in the batch that has that timestamp
   */
  record OfTime(long at, long timestampMs, long offset) implements IndexEntry {}

  /** An entry of a transaction index, which describes one aborted transaction. */
  record OfAborted(
      long at, long producerId, long firstOffset, long lastOffset, long lastStableOffset)
      implements IndexEntry {}
}
