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

  public CorruptLogException(
      Path file, long position, long firstOffset, long lastOffset, String what) {
    this(
        "%s %s at byte %s: the offsets %s to %s were on disk and are not readable"
            .formatted(file, what, position, firstOffset, lastOffset),
        file,
        position,
        firstOffset,
        lastOffset,
        Optional.empty());
  }

  private CorruptLogException(
      String message,
      Path file,
      long position,
      long firstOffset,
      long lastOffset,
      Optional<EpochEnd> tornEnd) {
    super(message);
    this.file = file;
    this.position = position;
    this.firstOffset = firstOffset;
    this.lastOffset = lastOffset;
    this.tornEnd = tornEnd;
  }

  /** The same corruption, marked as one that a power loss before the fsync can explain, too. */
  public CorruptLogException orTornBehind(EpochEnd end) {
    return new CorruptLogException(
        String.valueOf(getMessage()), file, position, firstOffset, lastOffset, Optional.of(end));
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
