package io.barnabas.groups.assignor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** A partition, by the id of its topic. Sorted by that and then by number. */
public record PartitionId(Uuid topic, int number) implements Comparable<PartitionId> {
  private static final Comparator<PartitionId> ORDER =
      Comparator.comparing(PartitionId::topic).thenComparingInt(PartitionId::number);

  /** The numbers of these partitions, in order, by topic. */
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
