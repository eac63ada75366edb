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

/**
 * Closes logs cleanly at shutdown. It uses several threads, because each log may wait for an fsync.
 */
final class LogCloser {
  private static final Logger LOG = LoggerFactory.getLogger(LogCloser.class);
  private static final int MAX_THREADS = 8;

  private final Queue<PartitionLog> open;
  private volatile boolean areAllOnDisk = true;

  private LogCloser(Collection<PartitionLog> logs) {
    open = new ConcurrentLinkedQueue<>(logs);
  }

  /**
   * Closes all given logs in parallel. An I/O error fails the data directory, but the remaining
   * logs are still closed.
   *
   * @return whether all records of these logs are fsynced
   */
  static boolean closeAll(World world, Collection<PartitionLog> logs) {
    LogCloser closing = new LogCloser(logs);
    List<WorldThread> threads = new ArrayList<>();
    for (int i = 0; i < Math.min(MAX_THREADS, logs.size()); i++) {
      threads.add(world.threads().startPlatform("barnabas-closing-" + i, closing::closeQueuedLogs));
    }
    threads.forEach(WorldThread::join);
    return closing.areAllOnDisk;
  }

  /**
   * Fsyncs and closes one log.
   *
   * @return false if records remain unsynced, as when too many files are open. True if all records
   *     are fsynced, or if the log was already unusable
   */
  static boolean close(PartitionLog log) {
    boolean isUsable = log.isUsable();
    log.close(true);
    return !isUsable || log.durableEnd() == log.view().logEndOffset();
  }

  private void closeQueuedLogs() {
    for (PartitionLog log = open.poll(); log != null; log = open.poll()) {
      if (!close(log)) {
        LOG.warn("{} was closed with records that are not fsynced", log.id());
        areAllOnDisk = false;
      }
    }
  }
}
