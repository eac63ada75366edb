package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks for a page of partitions, sorted by topic and number, with details of the node's own
 * replicas of them. Needs Describe on the topic.
 *
 * @param topic empty for all topics that the caller may describe
 * @param problemsOnly selects the partitions without a leader, or with a replica outside the ISR
 * @param from how many of the selected partitions are skipped
 */
public record PartitionsQuery(Optional<String> topic, boolean problemsOnly, int from, int limit)
    implements Query<PartitionsReport> {
  public static final int MAX_LIMIT = 500;

  public PartitionsQuery {
    if (from < 0 || limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException(
          "A page begins at 0 or later, and has 1 to %s partitions.".formatted(MAX_LIMIT));
    }
  }

  public static PartitionsQuery of(String topic, int partition) {
    return new PartitionsQuery(Optional.of(topic), false, partition, 1);
  }
}
