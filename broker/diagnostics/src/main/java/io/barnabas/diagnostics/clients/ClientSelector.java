package io.barnabas.diagnostics.clients;

import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Applies the filters of a query. */
final class ClientSelector {
  private final ClientsQuery query;
  private final Set<String> clientIds;

  ClientSelector(ClientsQuery query) {
    this.query = query;
    clientIds =
        query.clientIds().stream().map(ClientsQuery::keptPartOf).collect(Collectors.toSet());
  }

  boolean includes(ClientKey client) {
    return matches(clientIds, client.clientId()) && matches(query.hosts(), client.host());
  }

  boolean includes(FailedConnection failure) {
    return query.topics().isEmpty()
        && failure.clientId().map(id -> matches(clientIds, id)).orElse(true)
        && matches(query.hosts(), failure.host());
  }

  private static boolean matches(Set<String> wanted, String value) {
    return wanted.isEmpty() || wanted.contains(value);
  }

  /** The client with only the selected topics; empty if it does not match. */
  Optional<ClientReport> selectedPart(ClientReport client) {
    boolean isAnyTopic = query.topics().isEmpty();
    ClientReport part = isAnyTopic ? client : restrictToSelectedTopics(client);
    boolean isRefused = !part.refusals().isEmpty();
    boolean usesTopics =
        isAnyTopic || isRefused || !part.produced().isEmpty() || !part.fetched().isEmpty();
    return usesTopics && (!query.refusedOnly() || isRefused || !part.throttling().isEmpty())
        ? Optional.of(part)
        : Optional.empty();
  }

  private ClientReport restrictToSelectedTopics(ClientReport client) {
    return client.withDetails(
        restrictToSelectedTopics(client.produced()),
        restrictToSelectedTopics(client.fetched()),
        client.refusals().stream()
            .filter(each -> each.topic().filter(query.topics()::contains).isPresent())
            .toList());
  }

  private List<TopicTraffic> restrictToSelectedTopics(List<TopicTraffic> all) {
    return all.stream().filter(each -> query.topics().contains(each.topic())).toList();
  }
}
