package io.barnabas.log.partition;

/** Compaction of a log ends early: the cleaner stops, or the log was truncated, closed or moved. */
public final class CleaningAbortedException extends Exception {
  public CleaningAbortedException(String message) {
    super(message);
  }
}
