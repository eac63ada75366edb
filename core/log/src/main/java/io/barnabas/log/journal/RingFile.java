package io.barnabas.log.journal;

import io.barnabas.world.WriteThroughFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the journal, with its write position and the log entries that keep it from being
 * reused. Not thread-safe.
 */
final class RingFile {
  private static final Logger LOG = LoggerFactory.getLogger(RingFile.class);

  final Path path;
  final WriteThroughFile file;
  private final int bytes;

  /**
   * The number of each log's newest entry in this file. The log must be fsynced up to that entry
   * before the file is reused.
   */
  private final Map<JournalledLog, Long> needed = new LinkedHashMap<>();

  private int position;
  private long firstRound;
  private int entries;

  RingFile(Path path, WriteThroughFile file, int bytes) {
    this.path = path;
    this.file = file;
    this.bytes = bytes;
  }

  /**
   * Begins to reuse the file from its start with the given round, which overwrites the old rounds.
   */
  void beginReuse(long round) {
    position = 0;
    firstRound = round;
    entries = 0;
  }

  long firstRound() {
    return firstRound;
  }

  /**
   * Returns whether a round of this size still fits into the file. The last block is reserved for
   * an empty round.
   */
  boolean hasSpaceFor(int roundBytes) {
    return position + roundBytes <= bytes - WriteThroughFile.BLOCK_BYTES;
  }

  /** Allocates space for a round, and returns its position in the file. */
  int allocate(int roundBytes) {
    int at = position;
    position += roundBytes;
    return at;
  }

  /** Allocates the file's reserved last block for an empty round, and returns its position. */
  int allocateLastBlock() {
    position = bytes;
    return bytes - WriteThroughFile.BLOCK_BYTES;
  }

  /** Returns the number of entries that were written since the file was last reused. */
  int entries() {
    return entries;
  }

  void countEntries(int count) {
    entries += count;
  }

  void recordNewestEntry(JournalledLog log, long entry) {
    needed.put(log, entry);
  }

  /** Returns whether all entries in this file are fsynced in their logs' segments. */
  boolean isFsynced() {
    Iterator<Map.Entry<JournalledLog, Long>> each = needed.entrySet().iterator();
    while (each.hasNext()) {
      Map.Entry<JournalledLog, Long> need = each.next();
      if (!need.getKey().isFsynced(need.getValue())) {
        return false;
      }
      each.remove();
    }
    return true;
  }

  /** Returns how many logs must be fsynced before this file can be reused. */
  int countLogsToFsync() {
    needed.entrySet().removeIf(need -> need.getKey().isFsynced(need.getValue()));
    return needed.size();
  }

  /**
   * Marks the fsyncs of all logs that keep this file in use as requested, and adds the logs to a
   * list.
   */
  void requestAllFsyncs(List<JournalledLog> logs) {
    needed.forEach((log, entry) -> {
      if (!log.isFsynced(entry)) {
        log.requestFsyncUpTo(entry);
        logs.add(log);
      }
    });
  }

  /**
   * As {@link #requestAllFsyncs}, but skips the logs whose fsync is already requested, and stops
   * when the list has the given size.
   */
  void requestFurtherFsyncs(List<JournalledLog> logs, int maxLogs) {
    Iterator<Map.Entry<JournalledLog, Long>> each = needed.entrySet().iterator();
    while (logs.size() < maxLogs && each.hasNext()) {
      Map.Entry<JournalledLog, Long> need = each.next();
      JournalledLog log = need.getKey();
      if (log.isFsynced(need.getValue())) {
        each.remove();
      } else if (!log.isFsyncRequested()) {
        log.requestFsyncUpTo(need.getValue());
        logs.add(log);
      }
    }
  }

  void close() {
    try {
      file.close();
    } catch (IOException e) {
      // All writes to this file are already durable, so nothing is lost.
      LOG.warn("Closing a file of the journal failed", e);
    }
  }
}
