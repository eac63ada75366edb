package io.barnabas.tiering.read;

import io.barnabas.tiering.format.RemoteSegment;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/** Finds the committed segments of a partition. Calls may block. Thread-safe. */
public interface SegmentLookup {
  /**
   * The first segment that ends above an offset, and whose greatest timestamp is at least this one.
   *
   * @param timestampMs -1 for any segment
   */
  Optional<RemoteSegment> firstSegment(TopicIdPartition partition, long offset, long timestampMs)
      throws IOException;

  /** Of the segments that end above an offset, one with the greatest timestamp. */
  Optional<RemoteSegment> segmentWithMaxTimestamp(TopicIdPartition partition, long offset)
      throws IOException;

  /** The newest segment that was committed before this call. */
  Optional<RemoteSegment> lastSegment(TopicIdPartition partition) throws IOException;

  /** Whether another cluster has uploaded a segment. */
  boolean isRestored(RemoteSegment segment);
}
