package io.barnabas.console.api;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.clients.ClientsView;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import java.util.List;
import java.util.OptionalInt;

/** The API endpoint that lists the Kafka clients seen in the last hour. */
final class ClientEndpoints {
  private ClientEndpoints() {}

  /**
   * The query parameters that filter the list of clients. The client, host and topic may each be
   * repeated.
   */
  record ClientFilter(
      List<String> client,
      List<String> host,
      List<String> topic,
      OptionalInt node,
      boolean partitions,
      OptionalInt limit) {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/clients",
            "The clients of the last hour, the busiest first, and the connections that failed."
                + " With a topic: its producers and consumers.",
            ClientFilter.class,
            ClientsView.class,
            ClientEndpoints::list));
  }

  /**
   * Returns the busiest clients that the responding nodes report, to preview which clients a change
   * of ACLs, users or quotas affects.
   */
  static List<ClientView> busiestClients(Caller caller) {
    return ClientsView.read(caller.reports(), ClientsQuery.all()).clients();
  }

  private static ClientsView list(Caller caller, ClientFilter filter) {
    int most = ClientsQuery.all().limit();
    int limit = filter.limit().orElse(most);
    if (limit < 1 || limit > most) {
      throw new InvalidArgumentException("The limit must be between 1 and %s.".formatted(most));
    }
    ClientsQuery selected =
        ClientsQuery.top(limit)
            .ofClients(filter.client())
            .ofHosts(filter.host())
            .ofTopics(filter.topic());
    ClientsQuery query = filter.partitions() ? selected.includingPartitions() : selected;
    Responses<ClientsReport> responses =
        filter.node().isPresent()
            ? caller.reports().ask(filter.node().getAsInt(), query)
            : caller.reports().askAll(query);
    return ClientsView.of(responses, limit);
  }
}
