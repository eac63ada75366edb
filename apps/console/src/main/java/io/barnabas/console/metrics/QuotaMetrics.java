package io.barnabas.console.metrics;

import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas.Usage;
import io.barnabas.net.server.ClientServer;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The clients' use of their quotas, and how fast they open connections. Quotas have the names that
 * the usual rules of jmx_exporter make of Kafka's MBeans, and those of jmx-monitoring-stacks.
 */
final class QuotaMetrics {
  static final String SOCKETS = "kafka_server_socket_server_metrics_";
  static final String SOCKETS_IN_STACKS = "kafka_server_socketservermetrics_";

  private static final String QUOTA = "kafka_server_quota_";
  private static final String ACCEPTED = "connection_accept_rate";
  private static final String PAUSED = "connection_accept_throttle_time";
  private static final String PAUSE_OF_CLIENTS =
      "Average throttle time of clients, in milliseconds.";

  private QuotaMetrics() {}

  static void write(Clock clock, NodeParts parts, MetricText text) throws IOException {
    List<Usage> usages = parts.quotas().usages();
    writeQuotaRate(
        QuotaKind.PRODUCE, "Bytes that clients write or read in a second.", usages, text);
    writeQuotaRate(
        QuotaKind.REQUEST,
        "Time that this node works for clients, in percent of a thread.",
        usages,
        text);
    writeQuotaRate(
        QuotaKind.CONTROLLER_MUTATION,
        "Partitions that clients create and delete in a second.",
        usages,
        text);
    text.begin(QUOTA + "throttle_time", MetricType.GAUGE, PAUSE_OF_CLIENTS);
    for (Usage each : usages) {
      text.sample(labels(each), each.averagePauseMs());
    }
    for (QuotaKind kind : List.of(QuotaKind.PRODUCE, QuotaKind.FETCH, QuotaKind.REQUEST)) {
      writeForMonitoringStacks(
          kind, usages.stream().filter(each -> each.kind() == kind).toList(), text);
    }
    writeConnectionRates(clock.nanoTime(), parts.clients(), text);
  }

  /**
   * Writes the usage and throttle time of one kind of quota under the names of
   * jmx-monitoring-stacks, which include the quota's kind.
   */
  private static void writeForMonitoringStacks(QuotaKind kind, List<Usage> usages, MetricText text)
      throws IOException {
    String prefix = "kafka_server_" + kind.resource().toLowerCase(Locale.ROOT) + "_";
    text.begin(prefix + kind.rateName(), MetricType.GAUGE, "Use of a quota, in its unit.");
    for (Usage each : usages) {
      text.sample(Labels.of("user", each.user(), "client_id", each.clientId()), each.perSecond());
    }
    text.begin(prefix + "throttle_time", MetricType.GAUGE, PAUSE_OF_CLIENTS);
    for (Usage each : usages) {
      text.sample(
          Labels.of("user", each.user(), "client_id", each.clientId()), each.averagePauseMs());
    }
  }

  private static void writeQuotaRate(
      QuotaKind kind, String meaning, List<Usage> usages, MetricText text) throws IOException {
    text.begin(QUOTA + kind.rateName(), MetricType.GAUGE, meaning);
    for (Usage each : usages) {
      if (each.kind().rateName().equals(kind.rateName())) {
        text.sample(labels(each), each.perSecond());
      }
    }
  }

  private static Labels labels(Usage usage) {
    return Labels.of(
        "resource", usage.kind().resource(), "user", usage.user(), "clientId", usage.clientId());
  }

  private static void writeConnectionRates(long nowNanos, ClientServer clients, MetricText text)
      throws IOException {
    Map<String, TokenBucket> ofListeners = new TreeMap<>(clients.connectionRateBucketsByListener());
    ofListeners.remove("");
    Map<String, TokenBucket> ofHosts = new TreeMap<>(clients.connectionRateBucketsByHost());
    Set<String> listeners = clients.connectionsByListener().keySet();
    for (String name :
        List.of(SOCKETS_IN_STACKS + "connection_creation_rate", SOCKETS + ACCEPTED)) {
      text.begin(name, MetricType.GAUGE, "New connections in a second.");
      for (String listener : listeners) {
        // A listener without recent connections has no bucket.
        TokenBucket bucket = ofListeners.get(listener);
        text.sample(
            Labels.of("listener", listener), bucket == null ? 0 : bucket.perSecond(nowNanos));
      }
    }
    // Only the last of these names is also reported by address.
    for (var each : ofHosts.entrySet()) {
      text.sample(Labels.of("ip", each.getKey()), each.getValue().perSecond(nowNanos));
    }
    text.begin(
        SOCKETS + PAUSED,
        MetricType.GAUGE,
        "Average throttle time of a listener before a connection, in milliseconds.");
    for (var each : ofListeners.entrySet()) {
      text.sample(Labels.of("listener", each.getKey()), each.getValue().averagePauseMs(nowNanos));
    }
    text.begin(
        SOCKETS + "ip_" + PAUSED,
        MetricType.GAUGE,
        "Average throttle time of an address before its connection is served, in milliseconds.");
    for (var each : ofHosts.entrySet()) {
      text.sample(Labels.of("ip", each.getKey()), each.getValue().averagePauseMs(nowNanos));
    }
  }
}
