package io.barnabas.log;

import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes logs cleanly, several at a time, because each may wait for the disk. */
final class LogCloser {
  private static final Logger LOG = LoggerFactory.getLogger(LogCloser.class);
  private static final int MAX_THREADS = 8;

  private final Queue<PartitionLog> open;
  private volatile boolean areAllOnDisk = true;

  private LogCloser(Collection<PartitionLog> logs) {
    open = new ConcurrentLinkedQueue<>(logs);
  }

  /**
   * Closes all logs, also after an error, which fails the directory.
   *
   * @return whether all of their records are on disk
   */
  static boolean closeAll(World world, Collection<PartitionLog> logs) {
    LogCloser closing = new LogCloser(logs);
    List<WorldThread> threads = new ArrayList<>();
    for (int i = 0; i < Math.min(MAX_THREADS, logs.size()); i++) {
      threads.add(world.threads().startPlatform("barnabas-closing-" + i, closing::run));
    }
    threads.forEach(WorldThread::join);
    return closing.areAllOnDisk;
  }

  /**
   * Closes a log.
   *
   * @return whether all of its records are on disk. True for a log that was out of use before;
   *     false if no file could be opened to fsync it
   */
  static boolean close(PartitionLog log) {
    boolean isUsable = log.isUsable();
    log.close(true);
    return !isUsable || log.durableEnd() == log.view().logEndOffset();
  }

  private void run() {
    for (PartitionLog log = open.poll(); log != null; log = open.poll()) {
      if (!close(log)) {
        LOG.warn("{} was closed with records that are not fsynced", log.id());
        areAllOnDisk = false;
      }
    }
  }
}
