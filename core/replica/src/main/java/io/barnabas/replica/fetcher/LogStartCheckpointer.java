package io.barnabas.replica.fetcher;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.replica.Worker;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the raised start offsets of followed logs to the checkpoint file in the background, so
 * that fetches do not wait for the disk. Each data directory has its own thread, and logs that
 * arrive while it is busy share one write. Thread-safe.
 */
final class LogStartCheckpointer {
  private static final Logger LOG = LoggerFactory.getLogger(LogStartCheckpointer.class);

  private final World world;
  private final Mutex lock = new Mutex();

  /**
   * The writer of each data directory in which a log start offset has been raised. Guarded by the
   * lock.
   */
  private final Map<DataDirectory, Writer> writers = new LinkedHashMap<>();

  LogStartCheckpointer(World world) {
    this.world = world;
  }

  /**
   * Schedules a write of these logs' start offsets, after which {@link
   * PartitionLog#checkpointedStartOffset} has the new values. It never waits for the disk.
   */
  void persist(List<PartitionLog> raised) {
    if (raised.isEmpty()) {
      return;
    }
    lock.lock();
    try {
      for (PartitionLog log : raised) {
        writers.computeIfAbsent(log.directory(), _ -> new Writer()).add(log);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Writes the log start offsets of one data directory, on its own thread. */
  private final class Writer {
    private final Worker worker = new Worker(world, "barnabas-log-starts");

    /** The logs whose start offsets the next write includes. Guarded by the lock. */
    private List<PartitionLog> waiting = new ArrayList<>();

    void add(PartitionLog log) {
      if (waiting.isEmpty()) {
        var _ = worker.submit(this::writeAll);
      }
      waiting.add(log);
    }

    private boolean writeAll() {
      write(drainWaiting());
      return true;
    }

    private List<PartitionLog> drainWaiting() {
      lock.lock();
      try {
        List<PartitionLog> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
      } finally {
        lock.unlock();
      }
    }
  }

  private static void write(List<PartitionLog> logs) {
    try {
      PartitionLog.checkpointStartOffsets(logs);
    } catch (KafkaStorageException e) {
      LOG.warn(
          "The new start offsets of {} partitions cannot be written. After a crash, deleted"
              + " records may be back in them: {}",
          logs.size(),
          e.getMessage());
    }
  }

  /**
   * Stops the writer threads. Call it after the last {@link #persist}. Each data directory writes
   * the remaining start offsets when it is closed.
   */
  void stop() {
    List<Writer> all = lock.locked(() -> List.copyOf(writers.values()));
    all.forEach(each -> each.worker.stop());
  }
}
