package io.barnabas.admin.queues;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.queues.QueuePartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * The records of a share group. The numbers are sums over its partitions: see {@link
 * QueuePartition}.
 *
 * @param deadLetterTopic empty if there is none, or without DescribeConfigs on the group
 * @param isComplete as in {@link QueueProgress}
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
    boolean isComplete) {
  /**
   * A share partition.
   *
   * @param waiting empty without a start offset or a leader
   * @param oldestOffset of the first unfinished record, if there is one
   * @param oldestAgeMs by that record's timestamp
   * @param loaded its leader's report, if the leader has loaded it
   */
  public record Partition(
      @Json.Inline TopicPartition id,
      OptionalLong waiting,
      OptionalLong oldestOffset,
      OptionalLong oldestAgeMs,
      Optional<QueuePartition> loaded) {}

  public static QueueView of(
      List<Partition> partitions, Optional<String> deadLetterTopic, boolean isComplete) {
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
        isComplete);
  }

  private static long sum(List<Partition> partitions, ToLongFunction<QueuePartition> count) {
    return partitions.stream().flatMap(each -> each.loaded().stream()).mapToLong(count).sum();
  }
}
