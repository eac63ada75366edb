package io.barnabas.log.partition;

import java.io.IOException;

/**
 * Thrown when a compaction ends early, because the cleaner is stopping or the log was truncated,
 * closed or moved.
 */
public final class CleaningAbortedException extends Exception {
  public CleaningAbortedException(String message) {
    super(message);
  }

  /** Creates the exception for a temporary error that would also abort an immediate retry. */
  public CleaningAbortedException(String message, IOException cause) {
    super(message + ": " + cause.getMessage(), cause);
  }
}
