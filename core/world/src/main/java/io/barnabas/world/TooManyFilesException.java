package io.barnabas.world;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A file could not be opened or created, because this process or the system has too many open
 * files, or the disk has no space for another file. Nothing has changed on the disk, so a retry may
 * succeed later.
 */
public final class TooManyFilesException extends IOException {
  private final boolean isDiskFull;

  /**
   * Creates the exception for the file that could not be opened or created.
   *
   * @param reason the operating system's error message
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
