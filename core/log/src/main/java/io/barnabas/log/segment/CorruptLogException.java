package io.barnabas.log.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A log is out of use, because records that were on disk are missing or unreadable, or because its
 * tail may not be truncated yet. Its files stay as they were found.
 */
public final class CorruptLogException extends IOException {
  private final transient Path file;
  private final long position;
  private final long firstOffset;
  private final long lastOffset;
  private final LogCondition condition;
  private final transient Optional<EpochEnd> readableEnd;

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
    condition = LogCondition.CORRUPT;
    readableEnd = Optional.empty();
  }

  private CorruptLogException(
      CorruptLogException same, LogCondition condition, Optional<EpochEnd> readableEnd) {
    super(same.getMessage());
    file = same.file;
    position = same.position;
    firstOffset = same.firstOffset;
    lastOffset = same.lastOffset;
    this.condition = condition;
    this.readableEnd = readableEnd;
  }

  /** The same finding for a log that is intact up to an end. */
  public CorruptLogException behind(EpochEnd end, LogCondition tail) {
    return new CorruptLogException(this, tail, Optional.of(end));
  }

  /** The same finding for a log of which nothing can be used. */
  public CorruptLogException asMissing() {
    return new CorruptLogException(this, LogCondition.MISSING, Optional.empty());
  }

  public LogCondition condition() {
    return condition;
  }

  /** The end and the epoch of the intact part, if only the log's tail is affected. */
  public Optional<EpochEnd> readableEnd() {
    return readableEnd;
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
