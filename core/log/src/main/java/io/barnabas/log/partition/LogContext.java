package io.barnabas.log.partition;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.LogConfig;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * What all parts of an open log need: its place, its topic's settings and its locks. Locks are
 * taken in this order: {@link #maintenance}, {@link #flushing}, {@link #lock}.
 */
public final class LogContext {
  public final DirectoryServices directory;
  public final TopicIdPartition id;
  final WatchedDisk disk;
  final Path folder;

  /** "The lock": held while the log is changed. Only a truncation or a close fsyncs under it. */
  final ReentrantLock lock = new ReentrantLock();

  /** Held during an fsync of the log. Fair, as a busy log is fsynced without a pause. */
  final ReentrantLock flushing = new ReentrantLock(true);

  /**
   * Held while indexes and snapshots are written, segments are removed, or the log is truncated.
   * Fair, or retention would wait for ever where segments fill all the time.
   */
  final ReentrantLock maintenance = new ReentrantLock(true);

  private volatile LogConfig config;

  LogContext(DirectoryServices directory, TopicIdPartition id, Path folder, LogConfig config) {
    this.directory = directory;
    this.id = id;
    this.folder = folder;
    this.config = config;
    disk = directory.disk();
  }

  public LogConfig config() {
    return config;
  }

  /** Takes new settings, once a recovery would know of them. Returns whether they differ. */
  public boolean configure(LogConfig changed) {
    if (changed.equals(config)) {
      return false;
    }
    directory.noteSettings(id, changed);
    config = changed;
    return true;
  }

  public long nowMs() {
    return directory.world().clock().wallTimeMillis();
  }

  /** Whether this log is a copy that has not yet replaced the log in another directory. */
  boolean isFuture() {
    return directory.isFuture(id, folder);
  }

  /** Runs a query under the lock. Appends and reads lock by hand, to allocate nothing. */
  <T> T locked(Supplier<T> query) {
    lock.lock();
    try {
      return query.get();
    } finally {
      lock.unlock();
    }
  }
}
