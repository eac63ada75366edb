package io.barnabas.admin.clients;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.Query;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The clients of several nodes, in no more bytes than one node's report.
 *
 * @param clients the busiest first
 * @param failedConnections the newest first
 * @param ownOnly whether the caller may see only the clients of its own principal
 * @param isTruncated whether further clients or failed connections match
 */
public record ClientsView(
    List<ClientView> clients,
    List<Failure> failedConnections,
    boolean ownOnly,
    boolean isTruncated,
    List<MissingNode> missing) {
  private static final int MAX_FAILURES = 200;

  /** Failed connections of one kind, as reported by the node that closed them. */
  public record Failure(int node, FailedConnection failure) {}

  /** Queries all brokers for their clients, and merges the reports. */
  public static ClientsView read(Reports reports, ClientsQuery query) {
    return of(reports.askAll(query), query.limit());
  }

  /**
   * Merges the nodes' reports into one list of clients, the busiest first.
   *
   * @param limit the maximum number of clients
   */
  public static ClientsView of(Responses<ClientsReport> responses, int limit) {
    Map<ClientKey, SortedMap<Integer, ClientReport>> byClient = new LinkedHashMap<>();
    List<Failure> failures = new ArrayList<>();
    responses
        .byNode()
        .forEach((node, report) -> {
          for (ClientReport client : report.clients()) {
            byClient.computeIfAbsent(client.key(), _ -> new TreeMap<>()).put(node, client);
          }
          report.failedConnections().forEach(each -> failures.add(new Failure(node, each)));
        });
    failures.sort(Comparator.comparingLong((Failure each) -> each.failure().lastMs()).reversed());
    List<ClientView> clients =
        Json.prefixThatFits(
            byClient.entrySet().stream()
                .map(each -> ClientView.of(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(ClientView::rates, Rates.BUSIEST_FIRST))
                .limit(limit)
                .toList(),
            Query.MAX_REPORT_BYTES);
    Collection<ClientsReport> reports = responses.byNode().values();
    return new ClientsView(
        clients,
        failures.stream().limit(MAX_FAILURES).toList(),
        reports.stream().anyMatch(ClientsReport::ownOnly),
        clients.size() < byClient.size()
            || failures.size() > MAX_FAILURES
            || reports.stream().anyMatch(each -> each.omitted() + each.omittedFailures() > 0),
        responses.missing());
  }
}
