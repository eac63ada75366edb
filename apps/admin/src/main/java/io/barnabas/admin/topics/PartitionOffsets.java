package io.barnabas.admin.topics;

import java.util.Comparator;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** Reads maps of offsets by partition, such as those of {@link LedPartitions}. */
public final class PartitionOffsets {
  public static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private PartitionOffsets() {}

  /** The offset of a partition; empty if it is unknown. */
  public static OptionalLong of(TopicPartition id, Map<TopicPartition, Long> offsets) {
    Long offset = offsets.get(id);
    return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
  }
}
