package io.barnabas.bench.client;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How a client reaches a broker.
 *
 * @param user empty if the client does not authenticate
 * @param trust the settings of the client's trust store; empty if the client speaks no TLS
 */
public record Endpoint(
    InetSocketAddress address, Optional<ScramUser> user, Map<String, String> trust) {
  public Endpoint {
    trust = Map.copyOf(trust);
  }

  /** Without authentication and TLS. */
  public static Endpoint plain(InetSocketAddress address) {
    return new Endpoint(address, Optional.empty(), Map.of());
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
    settings.put(
        "security.protocol", (user.isPresent() ? "SASL_" : "") + (hasTls() ? "SSL" : "PLAINTEXT"));
    user.ifPresent(each -> {
      settings.put("sasl.mechanism", ScramUser.MECHANISM);
      settings.put("sasl.jaas.config", each.jaasConfig());
    });
    return settings;
  }
}
