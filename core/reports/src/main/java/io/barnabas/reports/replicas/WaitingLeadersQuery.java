package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks a broker for the partitions that it leads but does not serve, because their ambiguous tails
 * wait for an absent replica. The cluster metadata does not show this. Leaves out the topics that
 * the caller may not describe.
 */
public record WaitingLeadersQuery() implements Query<WaitingLeadersQuery.Report> {
  /**
   * The maximum number of partitions in the report. This many fit however long their topics' names
   * are.
   */
  public static final int MAX_PARTITIONS = 5_000;

  /**
   * The partitions whose leader is waiting to compare an ambiguous tail: at most {@link
   * #MAX_PARTITIONS}, sorted by topic and number.
   */
  public record Report(List<TopicPartition> partitions) {}
}
