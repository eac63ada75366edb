package io.barnabas.groups.assignor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** Identifies a partition by topic ID and partition number, and sorts in that order. */
public record PartitionId(Uuid topic, int number) implements Comparable<PartitionId> {
  private static final Comparator<PartitionId> ORDER =
      Comparator.comparing(PartitionId::topic).thenComparingInt(PartitionId::number);

  /** Groups partitions by topic ID, with each topic's partition numbers in ascending order. */
  public static SortedMap<Uuid, List<Integer>> byTopic(Collection<PartitionId> partitions) {
    SortedMap<Uuid, List<Integer>> byTopic = new TreeMap<>();
    for (PartitionId each : new TreeSet<>(partitions)) {
      byTopic.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(each.number());
    }
    return byTopic;
  }

  @Override
  public int compareTo(PartitionId other) {
    return ORDER.compare(this, other);
  }
}
