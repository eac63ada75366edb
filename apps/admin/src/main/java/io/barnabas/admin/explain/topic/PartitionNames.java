package io.barnabas.admin.explain.topic;

import io.barnabas.admin.units.Amounts;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** One or more partitions as the subject of a sentence. */
record PartitionNames(List<TopicPartition> all) {
  private static final int MAX_NAMED = 3;

  /**
   * Returns the partitions' names followed by the singular or plural verb, such as {@code a-0 and
   * a-1 are}.
   */
  String withVerb(String singular, String plural) {
    return this + " " + (all.size() == 1 ? singular : plural);
  }

  @Override
  public String toString() {
    return all.size() <= MAX_NAMED
        ? Amounts.list(all)
        : "%s, %s and %s more partitions"
            .formatted(all.get(0), all.get(1), Amounts.count(all.size() - 2L));
  }
}
