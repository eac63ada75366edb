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
 * Writes the new start offsets of followed logs, so that fetches need not wait for that. Each data
 * directory has a thread of its own. Logs that arrive while it is busy share one checkpoint.
 * Thread-safe.
 */
final class LogStartCheckpointer {
  private static final Logger LOG = LoggerFactory.getLogger(LogStartCheckpointer.class);

  private final World world;
  private final Mutex lock = new Mutex();

  /** The directories with raised logs so far. Guarded by the lock. */
  private final Map<DataDirectory, Writer> writers = new LinkedHashMap<>();

  LogStartCheckpointer(World world) {
    this.world = world;
  }

  /**
   * Makes the present starts of these logs durable soon, so that {@link PartitionLog#startOnDisk}
   * follows. Never waits for the disk.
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

  /** Writes the starts of one directory's logs. */
  private final class Writer {
    private final Worker worker = new Worker(world, "barnabas-log-starts");

    /** Guarded by the lock. */
    private List<PartitionLog> waiting = new ArrayList<>();

    void add(PartitionLog log) {
      if (waiting.isEmpty()) {
        var _ = worker.submit(this::writeAll);
      }
      waiting.add(log);
    }

    private boolean writeAll() {
      write(take());
      return true;
    }

    private List<PartitionLog> take() {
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
      PartitionLog.persistStarts(logs);
    } catch (KafkaStorageException e) {
      LOG.warn(
          "The new start offsets of {} partitions cannot be written. After a crash, deleted"
              + " records may be back in them: {}",
          logs.size(),
          e.getMessage());
    }
  }

  /**
   * Stops writing. Must be called after the last {@link #persist}. The directories write the
   * remaining starts when they are closed.
   */
  void stop() {
    List<Writer> all = lock.locked(() -> List.copyOf(writers.values()));
    all.forEach(each -> each.worker.stop());
  }
}
