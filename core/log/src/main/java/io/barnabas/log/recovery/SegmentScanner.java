package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * Finds every readable batch in consecutive segments, including those after unreadable bytes. It
 * only reads, so the log may be open. Not thread-safe.
 */
final class SegmentScanner {
  private static final int READ_BYTES = 256 * 1024;

  /** Receives the readable batches and unreadable bytes of a segment, in file order. */
  interface Visitor {
    /**
     * Receives a readable batch, and returns whether to continue the scan.
     *
     * @param fromOffset the offset from which on the log certainly has no other batch before this
     *     batch. It is below the batch's base offset if compaction has left a gap
     * @param epochBefore the leader epoch of the batch that ends at that offset, or empty if that
     *     batch was not read
     */
    boolean onReadableBatch(BatchCursor batch, long fromOffset, OptionalInt epochBefore);

    /**
     * Receives a byte range that is not a valid batch of this log, and returns whether to continue
     * the scan.
     */
    boolean onUnreadableBytes(Range bytes);
  }

  private final Disk disk;
  private final KnownBatches known;

  // The end offset and the leader epoch of the last readable batch.
  private long endOffset = -1;
  private int epoch = -1;

  private boolean hasOldFormat;
  private int epochMismatches;
  private boolean hasUnnotedEpoch;

  SegmentScanner(Disk disk, KnownBatches known) {
    this.disk = disk;
    this.known = known;
  }

  /**
   * Scans the next segment file, and returns false if the visitor has stopped the scan.
   *
   * @param fromPosition the file position of the batch at which to begin
   * @param nextBaseOffset the base offset of the following segment, or {@link Long#MAX_VALUE} if
   *     there is none
   */
  boolean scan(Path file, long baseOffset, int fromPosition, long nextBaseOffset, Visitor visitor)
      throws IOException {
    try (DiskFile opened = disk.openForRead(file)) {
      var segment = new SegmentBytes(opened, baseOffset, Math.toIntExact(opened.size()));
      int position = fromPosition;
      while (position < segment.size()) {
        OptionalInt bad = visitReadable(segment, position, nextBaseOffset, visitor);
        if (bad.isEmpty()) {
          return false;
        } else if (bad.getAsInt() == segment.size()) {
          return true;
        }
        hasOldFormat |= OldFormat.isAt(opened, bad.getAsInt());
        position =
            ValidBatchSearch.findAfter(
                    segment, bad.getAsInt(), Math.max(endOffset, Math.max(1, baseOffset)))
                .orElse(segment.size());
        if (!visitor.onUnreadableBytes(new Range(bad.getAsInt(), position))) {
          return false;
        }
      }
      return true;
    }
  }

  /**
   * Passes the consecutive readable batches from a position on to the visitor. Returns the position
   * after them, or empty if the visitor has stopped the scan.
   */
  private OptionalInt visitReadable(
      SegmentBytes segment, int from, long nextBaseOffset, Visitor visitor) throws IOException {
    BatchCursor batch = new BatchCursor(segment.file(), from, segment.size(), READ_BYTES);
    int position = from;
    while (batch.advance()) {
      boolean followsUnreadable = position == from && from > 0;
      long expected = Math.max(endOffset, segment.baseOffset());
      if (!batch.isHeaderPlausible(expected)
          || batch.lastOffset() >= nextBaseOffset
          || batch.lastOffset() - segment.baseOffset() > Integer.MAX_VALUE
          || !hasPlausibleEpoch(segment, batch)
          || !hasPlausibleOffsets(segment, batch, expected, nextBaseOffset, followsUnreadable)
          || !batch.isChecksumValid()) {
        break;
      }
      long fromOffset = followsUnreadable ? batch.baseOffset() : expected;
      OptionalInt epochBefore =
          fromOffset == endOffset ? OptionalInt.of(epoch) : OptionalInt.empty();
      position += batch.size();
      endOffset = batch.lastOffset() + 1;
      epoch = batch.leaderEpoch();
      if (!visitor.onReadableBatch(batch, fromOffset, epochBefore)) {
        return OptionalInt.empty();
      }
    }
    return OptionalInt.of(position);
  }

  /** Returns whether any unreadable bytes were records in the formats v0 or v1. */
  boolean hasOldFormat() {
    return hasOldFormat;
  }

  /**
   * Returns whether the checkpointed leader epochs are more likely to be wrong than the batches, as
   * when the checkpoint is an older copy. One flipped bit explains only one batch with a different
   * epoch.
   */
  boolean contradictsEpochs() {
    return epochMismatches > 1 || hasUnnotedEpoch;
  }

  /**
   * Returns whether a batch's leader epoch is plausible. A raised epoch is also checked against the
   * next batch, so that one flipped bit does not make all later batches look invalid.
   */
  private boolean hasPlausibleEpoch(SegmentBytes segment, BatchCursor batch) throws IOException {
    int own = batch.leaderEpoch();
    if (own < epoch) {
      return false;
    } else if (batch.lastOffset() < known.epochsBelow()) {
      boolean isNoted = EpochCache.matchesRecordedEpoch(known.epochs(), batch);
      if (!isNoted && batch.isChecksumValid()) {
        epochMismatches++;
        hasUnnotedEpoch |= own > known.epochAt(Long.MAX_VALUE) && own <= known.newestEpoch();
      }
      return isNoted;
    } else if (own == epoch) {
      return true;
    }
    BatchCursor next = segment.cursor(batch.position() + batch.size());
    boolean isContradicted =
        next.advance()
            && next.isHeaderPlausible(0)
            && next.leaderEpoch() >= epoch
            && next.leaderEpoch() < own;
    return own <= known.newestEpoch() && !isContradicted;
  }

  /**
   * Returns whether a batch's offsets are plausible. A batch that skips offsets must be confirmed
   * by what follows it.
   */
  private boolean hasPlausibleOffsets(
      SegmentBytes segment,
      BatchCursor batch,
      long expected,
      long nextBaseOffset,
      boolean followsUnreadable)
      throws IOException {
    long end = batch.lastOffset() + 1;
    if (batch.baseOffset() == expected) {
      return true;
    }
    BatchCursor next = segment.cursor(batch.position() + batch.size());
    boolean hasNext = next.advance() && next.isHeaderPlausible(expected);
    return hasNext
        ? next.baseOffset() >= end
        : (end == nextBaseOffset || known.isBatchEnd(end) || followsUnreadable || !known.isDense());
  }
}
