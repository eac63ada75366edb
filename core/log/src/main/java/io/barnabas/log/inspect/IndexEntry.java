package io.barnabas.log.inspect;

/** An entry of a segment's index. Offsets are those of the log, not relative ones. */
public sealed interface IndexEntry {
  /** The entry's position in the index's file. */
  long at();

  /**
   * An entry of an {@code .index}.
   *
   * @param offset the last offset of a batch
   * @param position of the batch in the segment's file
   */
  record OfOffset(long at, long offset, long position) implements IndexEntry {}

  /**
   * An entry of a {@code .timeindex}: the greatest timestamp up to this offset's batch.
   *
   * @param offset of a batch that has that timestamp
   */
  record OfTime(long at, long timestampMs, long offset) implements IndexEntry {}

  /** An entry of a {@code .txnindex}: an aborted transaction. */
  record OfAborted(
      long at, long producerId, long firstOffset, long lastOffset, long lastStableOffset)
      implements IndexEntry {}
}
