package io.barnabas.log.partition;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.LogConfig;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * What all components of an open log share: its partition, its folder, its topic's settings and its
 * locks. The locks are taken in this order: {@link #maintenance}, {@link #flushing}, {@link #lock}.
 */
public final class LogContext {
  public final DirectoryServices directory;
  public final TopicIdPartition id;
  final WatchedDisk disk;
  final Path folder;

  /**
   * The log's lock, which is held while its state changes. Only a truncation or a close fsyncs
   * while holding it.
   */
  final ReentrantLock lock = new ReentrantLock();

  /**
   * The flushing lock, which is held during an fsync of the log. It is fair, because a busy log is
   * fsynced without a pause.
   */
  final ReentrantLock flushing = new ReentrantLock(true);

  /**
   * The maintenance lock, which is held while indexes and snapshots are written, segments are
   * removed, or the log is truncated. It is fair, because retention would otherwise starve on a log
   * that rolls constantly.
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

  /**
   * Applies new topic settings, after durably recording what recovery must know of them. Returns
   * whether they differ from the previous settings.
   */
  public boolean updateConfig(LogConfig changed) {
    if (changed.equals(config)) {
      return false;
    }
    directory.recordFlushSettings(id, changed);
    config = changed;
    return true;
  }

  public long nowMs() {
    return directory.world().clock().wallTimeMillis();
  }

  /**
   * Returns whether this is a future log: a copy that has not yet replaced the log in another data
   * directory.
   */
  boolean isFutureLog() {
    return directory.isFutureLog(id, folder);
  }

  /**
   * Evaluates a query under the log's lock. Appends and reads take the lock directly instead, to
   * avoid allocating a lambda.
   */
  <T> T queryUnderLock(Supplier<T> query) {
    lock.lock();
    try {
      return query.get();
    } finally {
      lock.unlock();
    }
  }
}
