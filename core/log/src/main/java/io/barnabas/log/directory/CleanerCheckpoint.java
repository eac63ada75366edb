package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offset below which each log of a directory is compacted, in Kafka's file. A value that is too
 * low costs another compaction. A value must never be too high. Thread-safe.
 */
public final class CleanerCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(CleanerCheckpoint.class);
  private static final String FILE = "cleaner-offset-checkpoint";

  private final Disk disk;
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  /** Changed under the lock. Fetchers read it without, because the lock's holder may fsync. */
  private final Map<TopicPartition, Long> known = new ConcurrentHashMap<>();

  // Under the lock.
  private Map<TopicPartition, Long> written = Map.of();

  /** Reads a directory's file. A corrupt one counts as empty. */
  public CleanerCheckpoint(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    file = directory.resolve(FILE);
    try {
      known.putAll(AtomicFiles.readOffsets(disk, file));
      written = Map.copyOf(known);
    } catch (MalformedFileException e) {
      LOG.warn("All compacted logs are compacted from their starts: {}", e.getMessage());
    }
  }

  /** The first offset that is not compacted; empty if the log never was. */
  public OptionalLong firstDirty(TopicPartition partition) {
    Long offset = known.get(partition);
    return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
  }

  /**
   * Notes that a log is compacted below an offset.
   *
   * @throws NotWrittenException if the disk is full; the file keeps the lower value
   */
  public void set(TopicPartition partition, long offset) throws IOException {
    lock.lock();
    try {
      known.put(partition, offset);
      write();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Lowers the offset to the log's end, because the records that follow are not compacted.
   *
   * @throws NotWrittenException if the disk is full; the file keeps a value that is too high
   */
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

  private void write() throws IOException {
    if (!known.equals(written)) {
      Map<TopicPartition, Long> now = Map.copyOf(known);
      AtomicFiles.writeOffsets(disk, file, now);
      written = now;
    }
  }
}
