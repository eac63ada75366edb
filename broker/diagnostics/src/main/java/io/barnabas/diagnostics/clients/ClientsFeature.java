package io.barnabas.diagnostics.clients;

import io.barnabas.api.Feature;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Call;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.reports.Query;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Serves {@link ClientsQuery}. It serves no API of its own. */
public record ClientsFeature(
    Clock clock, int nodeId, Supplier<ClusterImage> images, ClientTable table) implements Feature {
  private static final int MAX_FAILURES_BYTES = 64 << 10;
  private static final int MAX_CLIENTS_BYTES = Query.MAX_REPORT_BYTES - 2 * MAX_FAILURES_BYTES;

  @Override
  public List<Operation> operations() {
    return List.of(Operation.of(ClientsQuery.class, OperationAcl.BY_RESOURCE, this::report));
  }

  ClientsReport report(ClientsQuery query, Call call) {
    ClientVisibility caller = ClientVisibility.of(call);
    ClientSelector selection = new ClientSelector(query);
    List<ClientReport> matching =
        table
            .clients(key -> caller.maySee(key) && selection.includes(key), query.withPartitions())
            .stream()
            // Apply the ACLs before the query's filters, so that a filter cannot reveal a hidden
            // topic.
            .map(caller::visiblePart)
            .flatMap(client -> selection.selectedPart(client).stream())
            .sorted(Comparator.comparing(ClientReport::rates, Rates.BUSIEST_FIRST))
            .toList();
    List<ClientReport> clients =
        Json.prefixThatFits(
            matching.subList(0, Math.clamp(query.limit(), 0, matching.size())), MAX_CLIENTS_BYTES);
    List<FailedConnection> failures =
        caller.seesCluster()
            ? table.failedConnections().stream().filter(selection::includes).toList()
            : List.of();
    List<FailedConnection> newestFailures = Json.prefixThatFits(failures, MAX_FAILURES_BYTES);
    return new ClientsReport(
        clock.wallTimeMillis(),
        clients,
        newestFailures,
        advertisedAddresses(listener ->
            caller.seesCluster()
                || clients.stream().anyMatch(each -> each.key().listener().equals(listener))),
        !caller.seesCluster(),
        matching.size() - clients.size(),
        failures.size() - newestFailures.size());
  }

  private Map<String, String> advertisedAddresses(Predicate<String> isVisible) {
    Map<String, String> addresses = new TreeMap<>();
    images.get().broker(nodeId).stream()
        .map(MetadataRecord.BrokerImage::endpoints)
        .flatMap(List::stream)
        .filter(each -> isVisible.test(each.listener()))
        .forEach(each ->
            addresses.put(each.listener(), ClientsReport.address(each.host(), each.port())));
    return addresses;
  }
}
