package io.barnabas.admin.queues;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.queues.QueuePartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * The record counts of a share group, summed over its partitions; see {@link QueuePartition}.
 *
 * @param deadLetterTopic empty if there is none, or without DescribeConfigs on the group
 * @param isComplete false if a leader's report was truncated, or the stored offsets did not arrive
 * @param waitingDeadLetters see {@link DeadLetterTopic#countWaiting}. Unlike {@code deadLetters},
 *     which counts since the leaders loaded the partitions, it comes from stored state
 */
public record QueueView(
    long waiting,
    long inFlight,
    long backingOff,
    long redelivered,
    long deadLetters,
    long pendingDeadLetters,
    long discarded,
    Optional<String> deadLetterTopic,
    List<Partition> partitions,
    boolean isComplete,
    OptionalLong waitingDeadLetters) {
  /**
   * The state of one share partition.
   *
   * @param waiting the number of records that wait for delivery; empty without a start offset or a
   *     leader
   * @param oldestOffset the offset of the first unfinished record, if there is one
   * @param oldestAgeMs that record's age by its timestamp
   * @param loaded the leader's report, if the leader has loaded the share partition
   */
  public record Partition(
      @Json.Inline TopicPartition id,
      OptionalLong waiting,
      OptionalLong oldestOffset,
      OptionalLong oldestAgeMs,
      Optional<QueuePartition> loaded) {}

  public static QueueView of(
      List<Partition> partitions,
      Optional<String> deadLetterTopic,
      boolean isComplete,
      OptionalLong waitingDeadLetters) {
    return new QueueView(
        partitions.stream().mapToLong(each -> each.waiting().orElse(0)).sum(),
        sum(partitions, QueuePartition::inFlight),
        sum(partitions, QueuePartition::backingOff),
        sum(partitions, QueuePartition::redelivered),
        sum(partitions, QueuePartition::deadLetters),
        sum(partitions, QueuePartition::pendingDeadLetters),
        sum(partitions, QueuePartition::discarded),
        deadLetterTopic,
        partitions,
        isComplete,
        waitingDeadLetters);
  }

  private static long sum(List<Partition> partitions, ToLongFunction<QueuePartition> count) {
    return partitions.stream().flatMap(each -> each.loaded().stream()).mapToLong(count).sum();
  }
}
