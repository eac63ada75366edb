package io.barnabas.diagnostics.history;

import io.barnabas.api.Feature;
import io.barnabas.api.Reporter;
import io.barnabas.api.Route;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.reports.events.EventsQuery;
import java.util.List;
import java.util.function.Supplier;

/** Reports the cluster's history. It serves no API of its own. */
public record HistoryFeature(Supplier<ClusterHistory> history) implements Feature {
  @Override
  public List<Route<?>> routes() {
    return List.of();
  }

  @Override
  public List<Reporter<?, ?>> reporters() {
    return List.of(
        Reporter.of(
            EventsQuery.class,
            (query, call) -> new EventSelection(history.get(), query, call.access()).report()));
  }
}
