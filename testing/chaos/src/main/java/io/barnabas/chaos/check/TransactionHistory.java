package io.barnabas.chaos.check;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * What the clients of a run with transactions did and saw, after its end.
 *
 * @param transactions of writers and transformers
 * @param partitions all that the transactions wrote to
 * @param inputs the transformers had to transform the records of these partitions
 * @param groupOffsets the transformers' committed offsets, 0 where the group has none. Empty if the
 *     coordinator did not tell them.
 */
public record TransactionHistory(
    List<Transaction> transactions,
    Map<TopicPartition, Partition> partitions,
    Set<TopicPartition> inputs,
    Map<TopicPartition, Long> groupOffsets) {

  /**
   * What readers of committed records saw of one partition.
   *
   * @param everRead by any reader at any time
   * @param finalReading after the faults were healed and the producers had ended
   */
  public record Partition(Reading everRead, Reading finalReading, Ends ends) {}

  /** The ends of a partition, after its open transactions have had the time to end. */
  public record Ends(long lastStableOffset, long highWatermark) {
    /** Whether no transaction holds up the readers. */
    public boolean isStable() {
      return lastStableOffset >= highWatermark;
    }
  }

  Partition partition(TopicPartition id) {
    return Objects.requireNonNull(partitions.get(id));
  }
}
