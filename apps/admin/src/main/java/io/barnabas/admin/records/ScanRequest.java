package io.barnabas.admin.records;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.topics.LogPosition;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;

/**
 * The records that a scan looks for.
 *
 * @param partitions empty for all
 * @param from the first record in each partition
 * @param until the first record that is left out. The end is the one at the scan's first call
 */
public record ScanRequest(
    String topic,
    List<Integer> partitions,
    Order order,
    LogPosition from,
    LogPosition until,
    IsolationLevel isolation,
    RecordFilter filter) {
  public enum Order {
    OLDEST_FIRST,
    NEWEST_FIRST,
    /**
     * Oldest first, and each page also includes the records and partitions that have been added
     * since the last.
     */
    FOLLOW
  }

  public ScanRequest {
    if (order == Order.FOLLOW && !(until instanceof LogPosition.End)) {
      throw new InvalidArgumentException(
          "A scan that follows a topic has no end: leave out until.");
    }
  }
}
