package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * The high watermarks of a directory's logs, in Kafka's file. After a restart consumers can read
 * the records that they could read before. The file may be behind, but never ahead of the log. So
 * recovery takes a log that ends below it for one that has lost records. Thread-safe.
 */
public final class HighWatermarkCheckpoint extends PartitionOffsetsFile {
  /** Reads a directory's file. A corrupt one counts as empty. */
  public HighWatermarkCheckpoint(Disk disk, Path directory) throws IOException {
    super(
        disk,
        directory.resolve("replication-offset-checkpoint"),
        "The checkpoint is ignored and rewritten");
  }

  /** The checkpointed high watermark of a log; 0 if there is none. */
  public long of(TopicIdPartition id) {
    return known.getOrDefault(id.topicPartition(), 0L);
  }

  /** Sets the high watermark of a log that is not open, for the next write. */
  public void put(TopicIdPartition id, long highWatermark) {
    lock.lock();
    try {
      known.put(id.topicPartition(), highWatermark);
    } finally {
      lock.unlock();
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

  /** Removes a forgotten log from the file, before a new log gets its name. */
  public void writeForgotten(TopicPartition partition) throws IOException {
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
