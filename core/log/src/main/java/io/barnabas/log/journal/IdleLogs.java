package io.barnabas.log.journal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Decides when to fsync the logs that receive too few records to fill the journal. An idle log is
 * fsynced so that its file can be closed, and a slow log so that the journal need not grow for it.
 * Only the space manager's thread uses this class.
 */
final class IdleLogs {
  /** The interval between two checks. A log without a new entry in one interval is idle. */
  static final long CHECK_INTERVAL_MS = 5_000;

  /** The interval between two calls of {@link #takeNext} while logs are waiting. */
  static final long STEP_INTERVAL_MS = 10;

  /** One background thread fsyncs this many logs in turn, and the journal writes between them. */
  private static final int LOGS_PER_STEP = 8;

  /**
   * If one check finds more idle logs than this, each is fsynced only once in {@link
   * #CHECKS_BETWEEN_FSYNCS}. Otherwise each record of a rarely used log would cost an fsync.
   */
  private static final int MANY_LOGS = 256;

  /** Five minutes. */
  private static final int CHECKS_BETWEEN_FSYNCS = 60;

  /** One minute, after which an entry of a log that is never idle is fsynced. */
  private static final int MAX_UNSYNCED_CHECKS = 12;

  /** What the earlier checks have found out about one log. */
  static final class History {
    /** The number of the log's newest entry at the last check. */
    private long seenEntry;

    /** The number of an entry that has been unsynced since the check {@link #watchedSince}. */
    private long watchedEntry;

    private long watchedSince;

    /** The first check at which the log may be fsynced although many logs are idle. */
    private long notBefore;
  }

  private final int maxUnsyncedLogs;
  private final SequencedSet<JournalledLog> due = new LinkedHashSet<>();
  private long checks;

  /** Whether too many files are open to spread the fsyncs over time. */
  private boolean isUrgent;

  IdleLogs(int maxUnsyncedLogs) {
    this.maxUnsyncedLogs = maxUnsyncedLogs;
  }

  /** Finds the logs that are due for an fsync, among all that have unsynced entries. */
  void check(List<JournalledLog> unsynced) {
    checks++;
    isUrgent = unsynced.size() > maxUnsyncedLogs;
    List<JournalledLog> idle = new ArrayList<>();
    for (JournalledLog log : unsynced) {
      History history = log.history;
      long newest = log.newestEntry();
      boolean isIdle = newest == history.seenEntry;
      history.seenEntry = newest;
      if (isIdle || log.isFsynced(history.watchedEntry)) {
        history.watchedEntry = newest;
        history.watchedSince = checks;
      }
      if (isIdle) {
        idle.add(log);
      } else if (checks - history.watchedSince >= MAX_UNSYNCED_CHECKS) {
        due.add(log);
      }
    }
    for (JournalledLog log : idle) {
      if (isUrgent || idle.size() <= MANY_LOGS || checks >= log.history.notBefore) {
        log.history.notBefore = checks + CHECKS_BETWEEN_FSYNCS;
        due.add(log);
      }
    }
  }

  boolean hasDueLogs() {
    return !due.isEmpty();
  }

  /** Removes and returns the logs to fsync now, and marks their fsyncs as requested. */
  List<JournalledLog> takeNext() {
    List<JournalledLog> next = new ArrayList<>();
    while (!due.isEmpty() && (isUrgent || next.size() < LOGS_PER_STEP)) {
      JournalledLog log = due.removeFirst();
      log.requestFsyncUpTo(log.history.watchedEntry);
      if (log.isFsyncRequested()) {
        next.add(log);
      }
    }
    return next;
  }
}
