package io.barnabas.log.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A write failed and left the file as it was: the disk is full, or too many files are open. No
 * other error may be wrapped in this one, because it does not fail the data directory.
 */
public final class NotWrittenException extends IOException {
  public NotWrittenException(Path file, IOException cause) {
    super(file + " could not be written: " + cause.getMessage(), cause);
  }
}
