package io.barnabas.metadata;

/**
 * The last offsets of a partition that a mirror's source deleted before they were copied. The
 * leader skips a gap only once it is in the metadata, so that no gap goes unreported.
 *
 * @param startOffset the log end offset of the copy
 * @param endOffset the source's log start offset, which may have risen further before the skip
 * @param totalOffsets the size of this gap and of all earlier ones in the partition
 */
public record MirrorGap(long startOffset, long endOffset, long totalOffsets) {
  /** The state of a partition that has had no gap. */
  public static final MirrorGap NONE = new MirrorGap(0, 0, 0);

  /** Returns the state after another gap. A gap that begins within this one is the same gap. */
  public MirrorGap followedBy(long nextStartOffset, long nextEndOffset) {
    return nextStartOffset < endOffset
        ? this
        : new MirrorGap(
            nextStartOffset, nextEndOffset, totalOffsets + nextEndOffset - nextStartOffset);
  }
}
