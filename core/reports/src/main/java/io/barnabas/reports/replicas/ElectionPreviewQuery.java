package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks any broker what an unclean election of some partitions would do now. The broker asks their
 * replicas, which takes two seconds if one is silent. Needs Describe on the topics.
 */
public record ElectionPreviewQuery(List<TopicPartition> partitions)
    implements Query<ElectionPreviewReport> {
  public static final int MAX_PARTITIONS = 500;

  public ElectionPreviewQuery {
    if (partitions.size() > MAX_PARTITIONS) {
      throw new IllegalArgumentException(
          "A preview has at most %s partitions.".formatted(MAX_PARTITIONS));
    }
    partitions = List.copyOf(partitions);
  }
}
