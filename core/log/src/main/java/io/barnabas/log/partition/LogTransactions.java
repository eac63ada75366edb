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
  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;

  /**
   * Whether a transaction index was rebuilt or truncated since the last transaction checkpoint.
   * Guarded by the maintenance lock.
   */
  private boolean isOutdated;

  LogTransactions(LogContext log, LogSegments segments, LogLifecycle lifecycle) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    markOutdatedIfUnsaved();
  }

  /**
   * Marks the transaction checkpoint as outdated if an index has unsaved changes. Called after the
   * indexes were loaded, rebuilt or truncated.
   */
  void markOutdatedIfUnsaved() {
    isOutdated |= isUnsaved();
  }

  /** Returns whether any transaction index has changes that are not durable in its file. */
  boolean isUnsaved() {
    return segments.state().segments().stream().anyMatch(s -> s.transactions().isUnsaved());
  }

  /**
   * Returns whether the transaction checkpoint is outdated, so that the next startup would
   * needlessly rebuild an index.
   */
  boolean isOutdated() {
    return isOutdated;
  }

  /**
   * Saves the transaction indexes, and then replaces their checkpoint together with the given other
   * files of the folder. The caller holds the maintenance lock.
   *
   * @throws NotWrittenException if the disk has no space
   */
  void saveIndexesWithFiles(Map<Path, ByteBuffer> others) throws IOException {
    LogState now = segments.state();
    Map<Long, Checksum> checksums = new TreeMap<>();
    for (Segment segment : now.segments()) {
      Checksum saved = segment.transactions().save();
      if (!saved.equals(Checksum.NONE)) {
        checksums.put(segment.baseOffset, saved);
      }
    }
    SequencedMap<Path, ByteBuffer> files = new LinkedHashMap<>();
    files.put(
        log.folder.resolve(TransactionCheckpoint.FILE),
        new TransactionCheckpoint(now.endOffset(), checksums).encode());
    files.putAll(others);
    AtomicFiles.replace(log.disk, files);
    isOutdated = false;
  }

  /**
   * Rebuilds the transaction indexes whose files were found missing or corrupt. Appends wait
   * meanwhile.
   */
  public void rebuildLostIndexes() throws IOException {
    log.maintenance.lock();
    log.lock.lock();
    try {
      if (lifecycle.isUsable()) {
        new TransactionIndexLoader(log.disk, log.folder, segments.state().segments())
            .rebuildLostIndexes();
        markOutdatedIfUnsaved();
      }
    } catch (CorruptLogException e) {
      throw lifecycle.handleIoError(e);
    } finally {
      log.lock.unlock();
      log.maintenance.unlock();
    }
  }
}
