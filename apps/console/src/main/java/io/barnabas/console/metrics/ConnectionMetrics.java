package io.barnabas.console.metrics;

import io.barnabas.net.Client;
import io.barnabas.net.ClientSoftware;
import io.barnabas.net.server.ClientServer;
import io.barnabas.world.Counters;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The connections of a node: their number, their clients' libraries and their waiting responses.
 */
final class ConnectionMetrics {
  /**
   * The most client software names that get their own label value. Clients choose these names, so
   * further ones are reported as "other".
   */
  private static final int MAX_LIBRARIES = 100;

  private static final ClientSoftware OTHER = new ClientSoftware("other", "other");

  private record Library(String listener, ClientSoftware software) {}

  private ConnectionMetrics() {}

  static void write(ClientServer server, Counters counters, MetricText text) throws IOException {
    Map<String, Integer> counts = server.connectionsByListener();
    for (String prefix : List.of(QuotaMetrics.SOCKETS, QuotaMetrics.SOCKETS_IN_STACKS)) {
      text.begin(prefix + "connection_count", MetricType.GAUGE, "Open connections of a listener.");
      for (var each : counts.entrySet()) {
        text.sample(Labels.of("listener", each.getKey()), each.getValue().longValue());
      }
      text.begin(
          prefix + "connection_close_rate", MetricType.GAUGE, "Connections that end in a second.");
      for (String listener : counts.keySet()) {
        text.sample(Labels.of("listener", listener), server.closedConnectionsPerSecond(listener));
      }
    }
    text.begin(
        "kafka_network_acceptor_acceptorblockedpercent",
        MetricType.UNTYPED,
        "Nanoseconds in all that limits have kept a listener from accepting connections.");
    for (String listener : counts.keySet()) {
      text.sample(
          Labels.of("listener", listener),
          counters.count("listener-blocked-nanos", listener).sum());
    }
    Map<Library, Integer> libraries = libraries(server.clients());
    write(
        QuotaMetrics.SOCKETS + "connections_software",
        "clientSoftwareName",
        "clientSoftwareVersion",
        libraries,
        text);
    write(
        QuotaMetrics.SOCKETS_IN_STACKS + "connections",
        "client_software_name",
        "client_software_version",
        libraries,
        text);
    text.writeSingleSample(
        "kafka_network_requestchannel_requestqueuesize",
        MetricType.GAUGE,
        "Large requests that wait for heap memory.",
        (double) counters.count("queued-requests").sum());
    text.writeSingleSample(
        "kafka_network_requestchannel_responsequeuesize",
        MetricType.GAUGE,
        "Responses that are ready and wait in the response queue.",
        server.waitingResponses());
    text.writeSingleSample(
        "barnabas_network_buffer_bytes",
        MetricType.GAUGE,
        "Memory outside the heap that connections use for requests and responses.",
        (double) server.usedBufferBytes());
  }

  private static void write(
      String metric,
      String nameLabel,
      String versionLabel,
      Map<Library, Integer> libraries,
      MetricText text)
      throws IOException {
    text.begin(metric, MetricType.GAUGE, "Open connections by the library of their client.");
    for (var each : libraries.entrySet()) {
      ClientSoftware software = each.getKey().software();
      text.sample(
          Labels.of(
              nameLabel,
              software.name(),
              versionLabel,
              software.version(),
              "listener",
              each.getKey().listener()),
          each.getValue().longValue());
    }
  }

  /**
   * Counts the connections by listener and client software. Beyond the limit, the software of newer
   * connections counts as "other", so that it displaces no existing series.
   */
  private static Map<Library, Integer> libraries(List<Client> oldestFirst) {
    Map<Library, Integer> counts = new LinkedHashMap<>();
    for (Client client : oldestFirst) {
      Library own = new Library(client.listenerName(), client.software());
      boolean fits = counts.size() < MAX_LIBRARIES || counts.containsKey(own);
      counts.merge(fits ? own : new Library(client.listenerName(), OTHER), 1, Integer::sum);
    }
    return counts;
  }
}
