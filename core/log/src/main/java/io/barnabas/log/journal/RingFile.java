package io.barnabas.log.journal;

import io.barnabas.world.WriteThroughFile;
import java.io.IOException;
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

  final WriteThroughFile file;
  private final int bytes;

  /**
   * The number of each log's newest entry in this file. The log must be fsynced up to that entry
   * before the file is reused.
   */
  private final Map<JournalledLog, Long> needed = new LinkedHashMap<>();

  private int position;
  private long firstRound;

  RingFile(WriteThroughFile file, int bytes) {
    this.file = file;
    this.bytes = bytes;
  }

  /**
   * Begins to reuse the file from its start with the given round, which overwrites the old rounds.
   */
  void beginReuse(long round) {
    position = 0;
    firstRound = round;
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

  /** Returns the logs that must be fsynced before this file can be reused. */
  List<JournalledLog> logsToFsync() {
    return needed.entrySet().stream()
        .filter(need -> !need.getKey().isFsynced(need.getValue()))
        .map(Map.Entry::getKey)
        .toList();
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
