package io.barnabas.log;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.NotWrittenException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the regular work of a directory on each of its logs in turn. */
final class PeriodicLogWork {
  private PeriodicLogWork() {}

  /** Work on the files of a log. */
  interface Work {
    void run(PartitionLog log) throws IOException;
  }

  /**
   * Runs work on logs. A log that is damaged or has no room does not stop the work on the others.
   *
   * @throws NotWrittenException at the end, if a log had no room
   */
  static void of(Iterable<PartitionLog> logs, Work work) throws NotWrittenException {
    Optional<NotWrittenException> full = Optional.empty();
    for (PartitionLog log : logs) {
      try {
        log.attempt(() -> work.run(log));
      } catch (NotWrittenException e) {
        full = Optional.of(e);
      }
    }
    if (full.isPresent()) {
      throw full.get();
    }
  }

  /**
   * Removes the records that the topics' settings no longer keep, with one checkpoint for all logs.
   */
  static void retain(DirectoryServices services, Iterable<PartitionLog> logs) throws IOException {
    List<PartitionLog> raised = new ArrayList<>();
    try {
      of(
          logs,
          log -> {
            if (log.raiseStartByRetention()) {
              raised.add(log);
            }
          });
    } finally {
      // Also after an error: a full disk needs the room.
      if (!raised.isEmpty()) {
        // The files of a segment may go only once its log's higher start is on disk.
        services.checkpoint();
        of(raised, PartitionLog::removeBelowStart);
      }
    }
  }
}
