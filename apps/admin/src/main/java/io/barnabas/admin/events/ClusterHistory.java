package io.barnabas.admin.events;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;

/** The controller's events, of which every broker has a copy. */
public record ClusterHistory(Responses<EventsReport> responses) {
  /**
   * The number of brokers that are asked for the event history. A broker that is cut off from the
   * controllers has a stale copy.
   */
  private static final int COPIES = 3;

  public static ClusterHistory read(Reports reports, EventsQuery query) {
    List<Integer> some =
        reports.brokers().stream()
            .filter(node -> !node.isFenced())
            .map(Node::id)
            .limit(COPIES)
            .toList();
    Responses<EventsReport> responses = reports.ask(some, query);
    return new ClusterHistory(responses.byNode().isEmpty() ? reports.askAny(query) : responses);
  }

  Optional<EventsReport> newest() {
    return responses.byNode().values().stream().max(Comparator.comparingLong(EventsReport::cursor));
  }

  /** Returns the events in the most recent copy of the history, oldest first. */
  public List<Event> events() {
    return newest().map(EventsReport::events).orElse(List.of());
  }

  public List<Unknown> unknowns() {
    return newest()
        .map(report ->
            report.unavailable().stream()
                .map(sentence -> new Unknown(Unknown.Reason.NO_HISTORY, sentence))
                .toList())
        .orElseGet(() -> Unknown.of(responses.missing()));
  }
}
