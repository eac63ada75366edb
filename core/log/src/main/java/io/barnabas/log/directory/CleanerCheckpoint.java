package io.barnabas.log.directory;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The offset below which each log of a directory is compacted, in Kafka's file. A value that is too
 * low costs another compaction. A value must never be too high. Thread-safe.
 */
public final class CleanerCheckpoint extends PartitionOffsetsFile {
  /** Reads a directory's file. A corrupt one counts as empty. */
  public CleanerCheckpoint(Disk disk, Path directory) throws IOException {
    super(
        disk,
        directory.resolve("cleaner-offset-checkpoint"),
        "All compacted logs are compacted from their starts");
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
}
