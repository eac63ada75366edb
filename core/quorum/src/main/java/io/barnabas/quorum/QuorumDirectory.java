package io.barnabas.quorum;

import io.barnabas.world.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory with a standalone node's newest metadata snapshot and the log of the entries after
 * it. Not thread-safe.
 *
 * <p>A snapshot is durable under its final name before the log after it is created, and that log is
 * durable before the old files are deleted. So there is always a snapshot (or none, at first) and a
 * log that starts at or before the snapshot's end.
 */
final class QuorumDirectory implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumDirectory.class);

  private final Disk disk;
  private final Path path;
  private final Closeable lock;
  private EntryLog log;
  private long snapshotIndex;

  private QuorumDirectory(Disk disk, Path path, Closeable lock, EntryLog log, long snapshotIndex) {
    this.disk = disk;
    this.path = path;
    this.lock = lock;
    this.log = log;
    this.snapshotIndex = snapshotIndex;
  }

  /**
   * Locks the directory, creating it if necessary, and recovers the log in it.
   *
   * @throws IOException if another process has locked it, if it is corrupt, or if the disk fails
   */
  static QuorumDirectory open(Disk disk, Path path) throws IOException {
    disk.createDirectories(path);
    Closeable lock =
        disk.tryLock(path.resolve(QuorumFileNames.LOCK))
            .orElseThrow(() ->
                new IOException(
                    "Another process uses %s; stop it, or set another log.dirs".formatted(path)));
    try {
      QuorumFileNames.renameToAsciiDigits(disk, path);
      fsyncNames(disk, path);
      NavigableMap<Long, Path> snapshots = QuorumFileNames.listSnapshots(disk, path);
      long snapshotIndex = snapshots.isEmpty() ? 0 : snapshots.lastKey();
      EntryLog log = openLog(disk, path, snapshotIndex);
      QuorumDirectory opened = new QuorumDirectory(disk, path, lock, log, snapshotIndex);
      opened.deleteObsoleteFiles();
      return opened;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Fsyncs the directory and its parent. A killed process may have left file names that are visible
   * now but would not survive a power failure.
   */
  private static void fsyncNames(Disk disk, Path path) throws IOException {
    disk.fsyncDirectory(path);
    Path parent = path.getParent();
    if (parent != null) {
      disk.fsyncDirectory(parent);
    }
  }

  private static EntryLog openLog(Disk disk, Path path, long snapshotIndex) throws IOException {
    Map.Entry<Long, Path> newest = QuorumFileNames.listEntries(disk, path).lastEntry();
    if (newest == null && snapshotIndex == 0) {
      return EntryLog.create(disk, path, 1);
    }
    if (newest == null) {
      throw new IOException(
          "%s has a snapshot, but no file of the entries after it; restore that from a backup"
              .formatted(path));
    }
    if (newest.getKey() > snapshotIndex + 1) {
      throw new IOException(
          "%s has the entries from %s on, but no snapshot of those before; restore it from a backup"
              .formatted(path, newest.getKey()));
    }
    EntryLog log = EntryLog.open(disk, newest.getValue(), newest.getKey());
    try {
      log.recover();
      if (log.lastIndex() < snapshotIndex) {
        throw new IOException(
            "%s ends with entry %s, but there is a snapshot of entry %s; restore it from a backup"
                .formatted(newest.getValue(), log.lastIndex(), snapshotIndex));
      }
      return log;
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
  }

  /** Passes the stored snapshot, if any, and all later entries to the listener. */
  void replay(CommitListener listener) throws IOException {
    if (snapshotIndex > 0) {
      Path file = path.resolve(QuorumFileNames.snapshotFileName(snapshotIndex));
      listener.loadSnapshot(snapshotIndex, SnapshotFile.read(disk, file, snapshotIndex));
    }
    log.replay(snapshotIndex, listener);
  }

  long lastIndex() {
    return log.lastIndex();
  }

  long logBytes() {
    return log.sizeBytes();
  }

  /** Appends entries to the log file as one frame. They are not durable before {@link #fsync}. */
  void append(List<byte[]> entries) throws IOException {
    log.append(entries);
  }

  void fsync() throws IOException {
    log.fsync();
  }

  /**
   * Stores a snapshot of the state after the last entry, starts a new log file, and deletes the old
   * files.
   *
   * @throws NotAppendedException if there was no space; the directory remains usable
   * @throws IOException if the state on disk is unknown
   */
  void writeSnapshotAndRollLog(byte[] state) throws IOException {
    long index = log.lastIndex();
    SnapshotFile.write(disk, path, index, state);
    snapshotIndex = index;
    EntryLog old = log;
    log = EntryLog.create(disk, path, index + 1);
    old.close();
    deleteObsoleteFiles();
  }

  /**
   * Deletes superseded snapshots, superseded logs and temporary files. A failure is only logged;
   * the deletion is retried after the next snapshot and at the next startup.
   */
  private void deleteObsoleteFiles() {
    try {
      for (Path old : QuorumFileNames.listObsoleteFiles(disk, path)) {
        disk.delete(old);
      }
    } catch (IOException e) {
      LOG.warn("Old files in {} could not be removed: {}", path, e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      log.appendShutdownMarker();
      log.close();
    }
  }
}
