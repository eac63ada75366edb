package io.barnabas.diagnostics.history;

import io.barnabas.api.Feature;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.net.Access;
import io.barnabas.reports.events.CausesQuery;
import io.barnabas.reports.events.CausesReport;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Reports the cluster's history. It serves no API of its own. */
public record HistoryFeature(Supplier<ClusterHistory> history) implements Feature {
  @Override
  public List<Operation> operations() {
    return List.of(
        Operation.of(
            EventsQuery.class,
            OperationAcl.BY_RESOURCE,
            (query, call) -> new EventSelection(history.get(), query, call.access()).report()),
        Operation.of(
            CausesQuery.class,
            OperationAcl.BY_RESOURCE,
            (query, call) -> causes(query, call.access())));
  }

  private CausesReport causes(CausesQuery query, Access access) {
    ClusterHistory now = history.get();
    List<Event> all =
        query.partitions().stream()
            .filter(each ->
                access.allowsInListing(AclOperation.DESCRIBE, ResourceType.TOPIC, each.topic()))
            .flatMap(
                each -> now.partitionEvents(each.topic()::equals, OptionalInt.of(each.partition())))
            .filter(StoredEvent::isCurrent)
            .map(ReportedEvents::of)
            .toList();
    List<Event> events = Json.prefixThatFits(all, EventSelection.MAX_EVENTS_BYTES);
    return new CausesReport(events, all.size() - events.size());
  }
}
