package io.barnabas.log.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Records that were on disk are missing or unreadable. No crash can explain that, so the log is out
 * of use. Its files stay as they were found.
 */
public final class CorruptLogException extends IOException {
  private final transient Path file;
  private final long position;
  private final long firstOffset;
  private final long lastOffset;
  private final transient Optional<EpochEnd> tornEnd;
  private final boolean hasIntactBeginning;

  /**
   * Describes the corruption.
   *
   * @param lastOffset {@link Long#MAX_VALUE} if it is unknown
   * @param what follows the file's name in a sentence
   */
  public CorruptLogException(
      Path file, long position, long firstOffset, long lastOffset, String what) {
    super(
        "%s %s: the offsets %s were on disk and are not readable"
            .formatted(
                file,
                position == 0 ? what.replaceFirst(",$", "") : what + " at byte " + position,
                lastOffset == Long.MAX_VALUE
                    ? "from %s on".formatted(firstOffset)
                    : firstOffset + " to " + lastOffset));
    this.file = file;
    this.position = position;
    this.firstOffset = firstOffset;
    this.lastOffset = lastOffset;
    tornEnd = Optional.empty();
    hasIntactBeginning = false;
  }

  private CorruptLogException(
      CorruptLogException same, Optional<EpochEnd> tornEnd, boolean hasIntactBeginning) {
    super(same.getMessage());
    file = same.file;
    position = same.position;
    firstOffset = same.firstOffset;
    lastOffset = same.lastOffset;
    this.tornEnd = tornEnd;
    this.hasIntactBeginning = hasIntactBeginning;
  }

  /** The same corruption, marked as {@link #hasIntactBeginning}. */
  public CorruptLogException withIntactBeginning() {
    return new CorruptLogException(this, tornEnd, true);
  }

  /** Whether a follower may keep the records before the corruption, and fetch only the rest. */
  public boolean hasIntactBeginning() {
    return hasIntactBeginning;
  }

  /** The same corruption, marked as one that a power loss before the fsync can explain, too. */
  public CorruptLogException orTornBehind(EpochEnd end) {
    return new CorruptLogException(this, Optional.of(end), hasIntactBeginning);
  }

  /**
   * The end and the epoch of the readable part, if a power loss may have torn the log there. Then
   * the records behind it were never acknowledged, and may be missing.
   */
  public Optional<EpochEnd> tornEnd() {
    return tornEnd;
  }

  public Path file() {
    return file;
  }

  /** Where the first bad batch begins in the file. */
  public long position() {
    return position;
  }

  public long firstOffset() {
    return firstOffset;
  }

  public long lastOffset() {
    return lastOffset;
  }
}
