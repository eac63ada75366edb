package io.barnabas.admin.transactions;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/**
 * A partition in which an open transaction blocks read_committed consumers until it ends.
 *
 * @param records the number of records that these consumers cannot read yet
 * @param producer the producer of the oldest open transaction
 */
public record HeldUpPartition(
    @Json.Inline TopicPartition id, long records, @Json.Ignore ProducerState producer) {
  /** Finds the held-up partitions of all topics. */
  static List<HeldUpPartition> all(Admin admin) {
    return of(
        admin, LedPartitions.of(admin, Topics.describeExisting(admin, Topics.names(admin, true))));
  }

  /** Finds the held-up partitions among the given ones. */
  static List<HeldUpPartition> of(Admin admin, LedPartitions partitions) {
    // The ends must be read first. Otherwise new records would look held up.
    SortedMap<TopicPartition, Long> ends = partitions.endOffsets(IsolationLevel.READ_UNCOMMITTED);
    SortedMap<TopicPartition, Long> stable = partitions.endOffsets(IsolationLevel.READ_COMMITTED);
    SortedMap<TopicPartition, Long> held = new TreeMap<>(PartitionOffsets.ORDER);
    ends.forEach((id, end) -> {
      long records = end - stable.getOrDefault(id, end);
      if (records > 0) {
        held.put(id, records);
      }
    });
    return withProducers(admin, held);
  }

  private static List<HeldUpPartition> withProducers(
      Admin admin, SortedMap<TopicPartition, Long> held) {
    DescribeProducersResult described = admin.describeProducers(held.keySet());
    return held.entrySet().stream()
        .flatMap(each ->
            producer(described, each.getKey())
                .map(first -> new HeldUpPartition(each.getKey(), each.getValue(), first))
                .stream())
        .toList();
  }

  /**
   * The producer of the oldest open transaction in a partition. Empty if the transaction has ended
   * meanwhile, or the partition's leader does not respond.
   */
  private static Optional<ProducerState> producer(
      DescribeProducersResult described, TopicPartition id) {
    try {
      return Blocking.await(described.partitionResult(id)).activeProducers().stream()
          .filter(producer -> producer.currentTransactionStartOffset().isPresent())
          .min(
              Comparator.comparingLong(
                  producer -> producer.currentTransactionStartOffset().getAsLong()));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  /**
   * Asks the leaders again, and returns the partitions that the same transaction still holds up. A
   * coordinator drops a partition from a transaction once its marker is written, so a transaction
   * hangs only if it is open both before and after the coordinators were asked.
   */
  static List<HeldUpPartition> stillHeld(Admin admin, List<HeldUpPartition> before) {
    DescribeProducersResult described =
        admin.describeProducers(before.stream().map(HeldUpPartition::id).toList());
    return before.stream()
        .filter(each ->
            producer(described, each.id())
                .map(ProducerState::currentTransactionStartOffset)
                .filter(each.producer().currentTransactionStartOffset()::equals)
                .isPresent())
        .toList();
  }

  /** Whether the partition is held up by a coordinator's present transaction. */
  boolean isPartOf(TransactionDescription transaction) {
    return transaction.producerId() == producer.producerId()
        && transaction.topicPartitions().contains(id);
  }

  /** Formats the partition and its blocked records, such as {@code notes-0: 12 records}. */
  @Override
  public String toString() {
    return "%s: %s".formatted(id, Amounts.count(records, "record"));
  }
}
