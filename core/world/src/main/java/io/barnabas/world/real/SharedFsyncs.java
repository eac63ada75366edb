package io.barnabas.world.real;

import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Combines concurrent fsyncs of one directory: all callers that wait during an fsync share the next
 * one. Without this, creating thousands of directories in one parent from several threads would
 * spend most of its time on fsyncs. Thread-safe.
 *
 * <p>After a failed fsync, every later fsync of that directory fails too. The operating system
 * reports an error only once, and perhaps not to the thread whose change was lost.
 */
final class SharedFsyncs {
  /** Fsyncs a directory now. */
  interface Fsync {
    void run(Path directory) throws IOException;
  }

  /**
   * The fsync state of one directory. It exists only while a thread is fsyncing that directory or
   * waiting to.
   */
  private static final class Fsyncs {
    final ReentrantLock lock = new ReentrantLock();

    /**
     * The number of fsyncs of the directory that have begun, which is also the sequence number of
     * the latest.
     */
    final AtomicLong begun = new AtomicLong();

    /** The number of the last successful fsync. Guarded by the lock. */
    long succeeded;

    /**
     * The number of threads that use this state. It is changed only inside the map's atomic
     * operations.
     */
    int users;
  }

  private final Fsync usualFsync;
  private final Map<Path, Fsyncs> all = new ConcurrentHashMap<>();

  private final Map<Path, IOException> failed = new ConcurrentHashMap<>();

  SharedFsyncs(Fsync usualFsync) {
    this.usualFsync = usualFsync;
  }

  /** Returns after a successful fsync that began after this call. */
  void fsync(Path directory) throws IOException {
    fsync(directory, usualFsync);
  }

  /** Like {@link #fsync(Path)}, but runs the given fsync if this thread must do one itself. */
  void fsync(Path directory, Fsync fsync) throws IOException {
    Fsyncs fsyncs =
        all.compute(directory, (path, its) -> addUser(its == null ? new Fsyncs() : its));
    try {
      fsync(directory, fsync, fsyncs);
    } finally {
      all.computeIfPresent(directory, (path, its) -> --its.users == 0 ? null : its);
    }
  }

  private static Fsyncs addUser(Fsyncs fsyncs) {
    fsyncs.users++;
    return fsyncs;
  }

  private void fsync(Path directory, Fsync fsync, Fsyncs fsyncs) throws IOException {
    long before = fsyncs.begun.get();
    fsyncs.lock.lock();
    try {
      if (fsyncs.succeeded <= before) {
        long number = fsyncs.begun.incrementAndGet();
        fsyncOnce(directory, fsync);
        fsyncs.succeeded = number;
      }
    } finally {
      fsyncs.lock.unlock();
    }
  }

  private void fsyncOnce(Path directory, Fsync fsync) throws IOException {
    IOException earlier = failed.get(directory);
    if (earlier != null) {
      throw new IOException(earlier.getMessage(), earlier);
    }
    try {
      fsync.run(directory);
    } catch (FileSystemException | TooManyFilesException | ClosedChannelException e) {
      // The directory could not be opened, so no fsync has failed and a later call may succeed.
      throw e;
    } catch (IOException e) {
      failed.put(directory, e);
      throw e;
    }
  }

  /** Returns the number of threads that are waiting for the running fsync of a directory to end. */
  int waitingThreadCount(Path directory) {
    Fsyncs fsyncs = all.get(directory);
    return fsyncs == null ? 0 : fsyncs.lock.getQueueLength();
  }
}
