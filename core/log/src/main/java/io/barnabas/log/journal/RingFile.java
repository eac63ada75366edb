package io.barnabas.log.journal;

import io.barnabas.world.WriteThroughFile;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One file of a journal with the rounds that are in it. Not thread-safe. */
final class RingFile {
  private static final Logger LOG = LoggerFactory.getLogger(RingFile.class);

  final WriteThroughFile file;
  private final int bytes;

  /** By log: the newest entry in this file, which must be in the log's own files first. */
  private final Map<JournalledLog, Long> needed = new LinkedHashMap<>();

  private int position;
  private long firstRound;

  RingFile(WriteThroughFile file, int bytes) {
    this.file = file;
    this.bytes = bytes;
  }

  /** Begins at the file's start, over the rounds of before. */
  void begin(long round) {
    position = 0;
    firstRound = round;
  }

  long firstRound() {
    return firstRound;
  }

  /** The last block is kept for a round without entries. */
  boolean hasRoom(int roundBytes) {
    return position + roundBytes <= bytes - WriteThroughFile.BLOCK_BYTES;
  }

  /** Takes space for a round; the result is where. */
  int take(int roundBytes) {
    int at = position;
    position += roundBytes;
    return at;
  }

  /** Takes the space that is kept. */
  int takeLast() {
    position = bytes;
    return bytes - WriteThroughFile.BLOCK_BYTES;
  }

  void needs(JournalledLog log, long entry) {
    needed.put(log, entry);
  }

  /** Whether the logs' own files have all that is here. */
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

  /** The logs that are to be fsynced. */
  List<JournalledLog> unflushed() {
    return needed.entrySet().stream()
        .filter(need -> !need.getKey().isFsynced(need.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  void close() {
    try {
      file.close();
    } catch (IOException e) {
      // All writes to this file are on the disk already.
      LOG.warn("Closing a file of the journal failed", e);
    }
  }
}
