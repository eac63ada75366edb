package io.barnabas.world;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A file could not be opened or created because of a limit: the open files of this process or the
 * system, or the space for files on the disk. Nothing has changed. Another try may succeed when
 * there are fewer files.
 */
public final class TooManyFilesException extends IOException {
  private final boolean isDiskFull;

  /**
   * Takes the file and the reason.
   *
   * @param reason the system's message
   * @param isDiskFull whether the disk has no space for another file
   */
  public TooManyFilesException(Path file, String reason, boolean isDiskFull) {
    super(file + ": " + reason);
    this.isDiskFull = isDiskFull;
  }

  /** Whether the disk has no space for another file. Otherwise too many files are open. */
  public boolean isDiskFull() {
    return isDiskFull;
  }
}
