package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint file with one offset for each log. An offset must never be above its log's end
 * offset.
 */
abstract class PartitionOffsetsFile {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionOffsetsFile.class);

  final Mutex lock = new Mutex();

  /**
   * The current offset of each partition. It is changed under the lock, but fetchers read it
   * without, because the lock may be held during an fsync.
   */
  final Map<TopicPartition, Long> known = new ConcurrentHashMap<>();

  private final Disk disk;
  private final Path file;
  private Map<TopicPartition, Long> written = Map.of();

  /**
   * Reads the checkpoint file. A corrupt file counts as empty, and {@code ifCorrupt} is logged to
   * explain the consequence.
   */
  PartitionOffsetsFile(Disk disk, Path file, String ifCorrupt) throws IOException {
    this.disk = disk;
    this.file = file;
    try {
      known.putAll(AtomicFiles.readOffsets(disk, file));
      written = Map.copyOf(known);
    } catch (MalformedFileException e) {
      LOG.warn("{}: {}", ifCorrupt, e.getMessage());
    }
  }

  /**
   * Durably lowers a log's checkpointed offset to its new end offset, if it is higher.
   *
   * @throws NotWrittenException if the disk is full, in which case the file keeps a value that is
   *     too high
   */
  public void lowerOffset(TopicPartition partition, long end) throws IOException {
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

  public void removePartition(TopicPartition partition) {
    lock.runLocked(() -> known.remove(partition));
  }

  /** Writes the checkpoint file if any offset has changed. The caller holds the lock. */
  void write() throws IOException {
    if (!known.equals(written)) {
      Map<TopicPartition, Long> now = Map.copyOf(known);
      AtomicFiles.writeOffsets(disk, file, now);
      written = now;
    }
  }

  /** Returns whether the file on disk has an entry for a partition. The caller holds the lock. */
  boolean isInFile(TopicPartition partition) {
    return written.containsKey(partition);
  }
}
