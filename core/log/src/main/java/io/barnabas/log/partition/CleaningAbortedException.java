package io.barnabas.log.partition;

import java.io.IOException;

/** Compaction of a log ends early: the cleaner stops, or the log was truncated, closed or moved. */
public final class CleaningAbortedException extends Exception {
  public CleaningAbortedException(String message) {
    super(message);
  }

  /** For an error that would end the next attempt too, until it has passed. */
  public CleaningAbortedException(String message, IOException cause) {
    super(message + ": " + cause.getMessage(), cause);
  }
}
