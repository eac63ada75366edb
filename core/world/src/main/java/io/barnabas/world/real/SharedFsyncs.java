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
 * Combines concurrent forces of one directory: all callers that wait during a force share the next
 * one. Without this, creating thousands of directories in one parent from several threads would
 * spend most of its time on forces. Thread-safe.
 *
 * <p>After a failed fsync each later one of that directory fails, too. The system reports an error
 * only once, and perhaps not to the thread whose change was lost.
 */
final class SharedFsyncs {
  /** Forces a directory now. */
  interface Force {
    void run(Path directory) throws IOException;
  }

  /** The state of one directory, kept while a caller uses it. */
  private static final class Forces {
    final ReentrantLock lock = new ReentrantLock();

    /** The number of forces that have begun. */
    final AtomicLong begun = new AtomicLong();

    /** The number of the last successful force. Guarded by the lock. */
    long succeeded;

    /** Only changed within operations of the map. */
    int users;
  }

  private final Force force;
  private final Map<Path, Forces> all = new ConcurrentHashMap<>();

  private final Map<Path, IOException> failed = new ConcurrentHashMap<>();

  SharedFsyncs(Force force) {
    this.force = force;
  }

  /** Returns after a successful force that began after this call. */
  void force(Path directory) throws IOException {
    Forces forces = all.compute(directory, (path, its) -> joined(its == null ? new Forces() : its));
    try {
      force(directory, forces);
    } finally {
      all.computeIfPresent(directory, (path, its) -> --its.users == 0 ? null : its);
    }
  }

  private static Forces joined(Forces forces) {
    forces.users++;
    return forces;
  }

  private void force(Path directory, Forces forces) throws IOException {
    long before = forces.begun.get();
    forces.lock.lock();
    try {
      if (forces.succeeded <= before) {
        long number = forces.begun.incrementAndGet();
        forceOnce(directory);
        forces.succeeded = number;
      }
    } finally {
      forces.lock.unlock();
    }
  }

  private void forceOnce(Path directory) throws IOException {
    IOException earlier = failed.get(directory);
    if (earlier != null) {
      throw new IOException(earlier.getMessage(), earlier);
    }
    try {
      force.run(directory);
    } catch (FileSystemException | TooManyFilesException | ClosedChannelException e) {
      // The directory was not open, so there was no fsync.
      throw e;
    } catch (IOException e) {
      failed.put(directory, e);
      throw e;
    }
  }

  /** The number of callers that wait for the present force. */
  int waiting(Path directory) {
    Forces forces = all.get(directory);
    return forces == null ? 0 : forces.lock.getQueueLength();
  }
}
