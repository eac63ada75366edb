package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Kafka's {@code replication-offset-checkpoint}: the high watermarks of a data directory's logs,
 * which let consumers read the same records after a restart as before. A value may lag, but is
 * never above its log's end, so recovery treats a log that ends below it as having lost records.
 * Thread-safe.
 */
public final class HighWatermarkCheckpoint extends PartitionOffsetsFile {
  /** Reads a data directory's high watermark checkpoint. A corrupt file counts as empty. */
  public HighWatermarkCheckpoint(Disk disk, Path directory) throws IOException {
    super(
        disk,
        directory.resolve("replication-offset-checkpoint"),
        "The checkpoint is ignored and rewritten");
  }

  /** Returns the checkpointed high watermark of a log, or 0 if there is none. */
  public long highWatermarkOf(TopicIdPartition id) {
    return known.getOrDefault(id.topicPartition(), 0L);
  }

  /** Sets the high watermark of a log that is not open. The next write of the file stores it. */
  public void put(TopicIdPartition id, long highWatermark) {
    lock.lock();
    try {
      known.put(id.topicPartition(), highWatermark);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the checkpointed high watermark of a log that is being opened, limited to its start and
   * end offsets. A stored value above the end offset is lowered.
   */
  public long recoverHighWatermark(TopicPartition partition, long start, long end) {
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

  public void write(Iterable<? extends CheckpointedLog> logs) throws IOException {
    lock.lock();
    try {
      logs.forEach(log ->
          log.highWatermark()
              .ifPresent(watermark -> known.put(log.id().topicPartition(), watermark)));
      write();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Rewrites the checkpoint file if it still has an entry for a removed log. Must be called before
   * a new log gets the same name.
   */
  public void removeFromFile(TopicPartition partition) throws IOException {
    lock.lock();
    try {
      if (isInFile(partition)) {
        write();
      }
    } finally {
      lock.unlock();
    }
  }
}
