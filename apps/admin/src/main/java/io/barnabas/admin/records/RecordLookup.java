package io.barnabas.admin.records;

import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds records by their offsets, at one isolation level. */
public interface RecordLookup {
  /** The high watermark, or the last stable offset with read_committed. */
  long endOffset(TopicPartition id);

  /**
   * Returns the first record that the log still has in a range of offsets, or empty if there is
   * none.
   *
   * @param end exclusive, and at most {@link #endOffset}
   */
  Optional<ConsumerRecord<byte[], byte[]>> firstRecordInRange(
      TopicPartition id, long from, long end);
}
