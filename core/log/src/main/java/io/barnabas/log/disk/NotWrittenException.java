package io.barnabas.log.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when a write has failed without changing the file, because the disk is full or too many
 * files are open. It does not fail the data directory, so it must never wrap any other error.
 */
public final class NotWrittenException extends IOException {
  public NotWrittenException(Path file, IOException cause) {
    super(file + " could not be written: " + cause.getMessage(), cause);
  }
}
