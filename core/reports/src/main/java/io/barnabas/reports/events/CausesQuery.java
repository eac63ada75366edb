package io.barnabas.reports.events;

import io.barnabas.reports.Query;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks any broker for the events that explain the present state of some partitions, as {@link
 * EventsQuery#current} does for a whole topic. Needs Describe on their topics.
 */
public record CausesQuery(List<TopicPartition> partitions) implements Query<EventsReport> {
  @Override
  public Class<EventsReport> reportType() {
    return EventsReport.class;
  }
}
