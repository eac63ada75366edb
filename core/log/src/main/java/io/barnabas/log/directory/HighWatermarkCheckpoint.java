package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The high watermarks of a directory's logs, in Kafka's file. After a start consumers can read the
 * records that they could read before. The file may be behind, but never ahead of the log.
 * Thread-safe.
 */
public final class HighWatermarkCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(HighWatermarkCheckpoint.class);
  private static final String FILE = "replication-offset-checkpoint";

  private final Disk disk;
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final Map<TopicPartition, Long> known = new HashMap<>();
  private Map<TopicPartition, Long> written = Map.of();

  /** Reads a directory's file. A corrupt one counts as empty. */
  public HighWatermarkCheckpoint(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    file = directory.resolve(FILE);
    try {
      known.putAll(AtomicFiles.readOffsets(disk, file));
      written = Map.copyOf(known);
    } catch (MalformedFileException e) {
      LOG.warn("The checkpoint is ignored and rewritten: {}", e.getMessage());
    }
  }

  /** The high watermark of a log that is opened, between its bounds. */
  public long recover(TopicPartition partition, long start, long end) {
    lock.lock();
    try {
      long kept = known.getOrDefault(partition, start);
      long recovered = Math.clamp(kept, start, end);
      known.computeIfPresent(partition, (p, was) -> Math.min(was, end));
      return recovered;
    } finally {
      lock.unlock();
    }
  }

  /** Writes the high watermarks if one has changed. */
  public void write(Iterable<? extends CheckpointedLog> logs) throws IOException {
    lock.lock();
    try {
      logs.forEach(
          log -> log.highWatermark().ifPresent(watermark -> known.put(log.partition(), watermark)));
      write();
    } finally {
      lock.unlock();
    }
  }

  private void write() throws IOException {
    if (!known.equals(written)) {
      Map<TopicPartition, Long> now = Map.copyOf(known);
      AtomicFiles.writeOffsets(disk, file, now);
      written = now;
    }
  }

  /** Lowers the high watermark of a log to its new end. */
  public void truncate(TopicPartition partition, long end) throws IOException {
    lock.lock();
    try {
      if (Math.max(known.getOrDefault(partition, 0L), written.getOrDefault(partition, 0L)) > end) {
        known.put(partition, end);
        write();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Forgets a log that is gone. */
  public void forget(TopicPartition partition) {
    lock.lock();
    try {
      known.remove(partition);
    } finally {
      lock.unlock();
    }
  }

  /** Removes a forgotten log from the file, before a new log gets its name. */
  public void writeForgotten(TopicPartition partition) throws IOException {
    lock.lock();
    try {
      if (written.containsKey(partition)) {
        write();
      }
    } finally {
      lock.unlock();
    }
  }
}
