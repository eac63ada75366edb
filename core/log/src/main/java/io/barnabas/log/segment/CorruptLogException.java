package io.barnabas.log.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Thrown when a log cannot be used, because records that were durable are missing or unreadable, or
 * because its tail must not be truncated yet. The log's files stay as they were found.
 */
public final class CorruptLogException extends IOException {
  private final transient Path file;
  private final long position;
  private final long firstOffset;
  private final long lastOffset;
  private final LogCondition condition;
  private final transient Optional<EpochEnd> readableEnd;

  /**
   * Creates the exception for unreadable offsets in a file.
   *
   * @param lastOffset the last unreadable offset, or {@link Long#MAX_VALUE} if it is unknown
   * @param what the problem, as text that follows the file's name in a sentence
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

  /**
   * Creates the exception for an intact log that lacks acknowledged records. They need not have
   * been on its disk, because the replica may have been out of sync.
   *
   * @param what the evidence, as text that follows the folder's name in a sentence
   */
  public CorruptLogException(Path folder, EpochEnd end, long lastOffset, String what) {
    super(
        "%s %s: it lacks the acknowledged offsets %s to %s"
            .formatted(folder, what, end.endOffset(), lastOffset));
    file = folder;
    position = 0;
    firstOffset = end.endOffset();
    this.lastOffset = lastOffset;
    condition = LogCondition.OUTDATED;
    readableEnd = Optional.of(end);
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

  /**
   * Returns a copy of this exception for a log that is intact up to the given end, with the
   * condition of its tail.
   */
  public CorruptLogException withIntactPrefix(EpochEnd end, LogCondition tail) {
    return new CorruptLogException(this, tail, Optional.of(end));
  }

  /**
   * Returns a copy of this exception with the condition {@code MISSING}, for a log of which nothing
   * can be used.
   */
  public CorruptLogException asMissing() {
    return new CorruptLogException(this, LogCondition.MISSING, Optional.empty());
  }

  public LogCondition condition() {
    return condition;
  }

  /**
   * Returns the end offset and last leader epoch of the log's intact part, if only its tail is
   * affected.
   */
  public Optional<EpochEnd> readableEnd() {
    return readableEnd;
  }

  public Path file() {
    return file;
  }

  /** Returns the byte position of the first bad batch in the file. */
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
