package io.barnabas.console.access;

import io.barnabas.net.Client;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;

/**
 * The address and settings with which the Kafka clients of one console user and browser reach the
 * cluster.
 *
 * @param broker the broker to contact first
 * @param settings the client settings, including the user's secrets
 */
public record Route(InetSocketAddress broker, Map<String, String> settings) {
  public Route {
    settings = Map.copyOf(settings);
  }

  /** A route without TLS and authentication. */
  public static Route plaintext(
      InetSocketAddress broker, List<InetSocketAddress> bootstrap, Peer peer) {
    String servers =
        bootstrap.stream()
            .map(each -> Utils.formatAddress(each.getHostString(), each.getPort()))
            .collect(Collectors.joining(","));
    return new Route(
        broker,
        Map.of(
            "bootstrap.servers", servers,
            "client.id", Client.CONSOLE_ID_PREFIX + peer.host(),
            "request.timeout.ms", "5000",
            "default.api.timeout.ms", "10000",
            "enable.metrics.push", "false",
            "metric.reporters", ""));
  }

  Route with(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(more);
    return new Route(broker, all);
  }

  /** A new copy of the settings. */
  Properties properties() {
    Properties properties = new Properties();
    properties.putAll(settings);
    return properties;
  }

  @Override
  public String toString() {
    return "the route to " + broker;
  }
}
