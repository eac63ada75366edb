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

/** A checkpoint file with an offset for each log, which must never be above that log's end. */
abstract class PartitionOffsetsFile {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionOffsetsFile.class);

  final Mutex lock = new Mutex();

  /** Changed under the lock. Fetchers read it without, because the lock's holder may fsync. */
  final Map<TopicPartition, Long> known = new ConcurrentHashMap<>();

  private final Disk disk;
  private final Path file;
  private Map<TopicPartition, Long> written = Map.of();

  /** Reads the file. A corrupt one counts as empty, and the warning says what follows from that. */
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
   * Lowers a log's offset to its new end.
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

  public void forget(TopicPartition partition) {
    lock.runLocked(() -> known.remove(partition));
  }

  /** Writes the offsets if one has changed. Under the lock. */
  void write() throws IOException {
    if (!known.equals(written)) {
      Map<TopicPartition, Long> now = Map.copyOf(known);
      AtomicFiles.writeOffsets(disk, file, now);
      written = now;
    }
  }

  /** Under the lock. */
  boolean isInFile(TopicPartition partition) {
    return written.containsKey(partition);
  }
}
