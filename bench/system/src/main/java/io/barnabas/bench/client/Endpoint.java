package io.barnabas.bench.client;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * How a client reaches a broker.
 *
 * @param trust the settings of the client's trust store; empty if the client speaks no TLS
 */
public record Endpoint(InetSocketAddress address, Map<String, String> trust) {
  public Endpoint {
    trust = Map.copyOf(trust);
  }

  /** Without TLS. */
  public static Endpoint plain(InetSocketAddress address) {
    return new Endpoint(address, Map.of());
  }

  boolean hasTls() {
    return !trust.isEmpty();
  }

  /** The address as {@code host:port}. */
  public String bootstrapServer() {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  /** The settings with which Kafka's clients connect. */
  public Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(trust);
    settings.put("bootstrap.servers", bootstrapServer());
    settings.put("security.protocol", hasTls() ? "SSL" : "PLAINTEXT");
    return settings;
  }
}
