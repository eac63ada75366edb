package io.barnabas.log.directory;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * Kafka's {@code cleaner-offset-checkpoint}: the offset below which each log of a data directory is
 * compacted. A value that is too low only causes another compaction, but a value must never be too
 * high. Thread-safe.
 */
public final class CleanerCheckpoint extends PartitionOffsetsFile {
  /** Reads a data directory's cleaner checkpoint. A corrupt file counts as empty. */
  public CleanerCheckpoint(Disk disk, Path directory) throws IOException {
    super(
        disk,
        directory.resolve("cleaner-offset-checkpoint"),
        "All compacted logs are compacted from their starts");
  }

  /**
   * Returns a log's first offset that has not been compacted, or empty if the log was never
   * compacted.
   */
  public OptionalLong firstDirtyOffset(TopicPartition partition) {
    Long offset = known.get(partition);
    return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
  }

  /**
   * Durably records that a log is compacted below an offset.
   *
   * @throws NotWrittenException if the disk is full, in which case the file keeps the lower value
   */
  public void recordCompactedEnd(TopicPartition partition, long offset) throws IOException {
    lock.lock();
    try {
      known.put(partition, offset);
      write();
    } finally {
      lock.unlock();
    }
  }
}
