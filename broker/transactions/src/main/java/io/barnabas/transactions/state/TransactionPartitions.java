package io.barnabas.transactions.state;

import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** An immutable, sorted set of a transaction's partitions, with a cached hash code. */
public final class TransactionPartitions {
  public static final TransactionPartitions NONE = new TransactionPartitions(List.of());

  private static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private static final int PARTITION_BYTES = 40;

  private final List<TopicPartition> sorted;
  private final int hash;

  private TransactionPartitions(List<TopicPartition> sorted) {
    this.sorted = List.copyOf(sorted);
    hash = sorted.hashCode();
  }

  /** Creates the set of the given partitions, without duplicates. */
  public static TransactionPartitions of(Collection<TopicPartition> partitions) {
    return NONE.plus(partitions);
  }

  public List<TopicPartition> list() {
    return sorted;
  }

  public SequencedMap<String, List<Integer>> byTopic() {
    SequencedMap<String, List<Integer>> numbers = new TreeMap<>();
    sorted.forEach(each ->
        numbers.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(each.partition()));
    return numbers;
  }

  public boolean isEmpty() {
    return sorted.isEmpty();
  }

  /** Returns an upper estimate of the heap bytes that this set of partitions uses. */
  @SuppressWarnings("ReferenceEquality") // Counts each distinct string object once.
  long bytes() {
    long bytes = 0;
    String last = "";
    for (TopicPartition each : sorted) {
      bytes += PARTITION_BYTES + (each.topic() == last ? 0 : HeapShare.bytesOf(each.topic()));
      last = each.topic();
    }
    return bytes;
  }

  boolean contains(TopicPartition partition) {
    return Collections.binarySearch(sorted, partition, ORDER) >= 0;
  }

  TransactionPartitions plus(Collection<TopicPartition> more) {
    if (more.stream().allMatch(this::contains)) {
      return this;
    }
    Set<TopicPartition> all = new TreeSet<>(ORDER);
    all.addAll(sorted);
    all.addAll(more);
    return new TransactionPartitions(List.copyOf(all));
  }

  TransactionPartitions minus(TransactionPartitions others) {
    Set<TopicPartition> gone = new HashSet<>(others.sorted);
    return gone.isEmpty()
        ? this
        : new TransactionPartitions(sorted.stream().filter(each -> !gone.contains(each)).toList());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof TransactionPartitions partitions
            && hash == partitions.hash
            && sorted.equals(partitions.sorted));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return sorted.toString();
  }
}
