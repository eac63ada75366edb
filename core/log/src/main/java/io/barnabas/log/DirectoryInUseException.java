package io.barnabas.log;

import java.io.IOException;

/**
 * Thrown when a data directory cannot be opened because a process, possibly this one, holds its
 * lock file.
 */
public final class DirectoryInUseException extends IOException {
  DirectoryInUseException(String message) {
    super(message);
  }
}
