package io.barnabas.log.partition;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.producer.TransactionIndexLoader;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.TransactionCheckpoint;
import io.barnabas.log.segment.TransactionIndex.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/** Saves the transaction indexes of an open log, and rebuilds lost ones. */
public final class LogTransactions {
  private final LogCore core;

  /**
   * Whether an index was rebuilt or truncated since the last checkpoint. Under the maintenance
   * lock.
   */
  private boolean isOutdated;

  LogTransactions(LogCore core) {
    this.core = core;
    noteChanges();
  }

  /** After the indexes were loaded, rebuilt or truncated. */
  void noteChanges() {
    isOutdated |= core.state.segments().stream().anyMatch(s -> s.transactions.isUnsaved());
  }

  /** Whether the next restart would have to rebuild an index that is right. */
  boolean isOutdated() {
    return isOutdated;
  }

  /**
   * Saves the indexes, and then their checkpoint with some other files of the folder. Under the
   * maintenance lock.
   *
   * @throws NotWrittenException if the disk has no room
   */
  void saveWith(Map<Path, ByteBuffer> others) throws IOException {
    LogState now = core.state;
    Map<Long, Checksum> checksums = new TreeMap<>();
    for (Segment segment : now.segments()) {
      Checksum saved = segment.transactions.save();
      if (!saved.equals(Checksum.NONE)) {
        checksums.put(segment.baseOffset, saved);
      }
    }
    SequencedMap<Path, ByteBuffer> files = new LinkedHashMap<>();
    files.put(
        core.folder.resolve(TransactionCheckpoint.FILE),
        new TransactionCheckpoint(now.endOffset(), checksums).toFile());
    files.putAll(others);
    AtomicFiles.replace(core.disk, files);
    isOutdated = false;
  }

  /** Rebuilds the indexes whose files were found missing or corrupt. Appends wait meanwhile. */
  public void rebuildLost() throws IOException {
    core.maintenance.lock();
    core.lock.lock();
    try {
      if (core.isUsable()) {
        new TransactionIndexLoader(core.disk, core.folder, core.state.segments()).rebuildLost();
        noteChanges();
      }
    } catch (CorruptLogException e) {
      throw core.fail(e);
    } finally {
      core.lock.unlock();
      core.maintenance.unlock();
    }
  }
}
