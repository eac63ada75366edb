package io.barnabas.harness;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/** How a client reaches a cluster: the addresses, the protocol and the login, as its settings. */
public record ClientAccess(Map<String, String> settings) {
  public static final String SCRAM = "SCRAM-SHA-512";
  public static final String PLAIN = "PLAIN";

  public ClientAccess {
    settings = Map.copyOf(settings);
  }

  /** Without TLS and without a login. */
  public static ClientAccess open(String bootstrapServers) {
    return new ClientAccess(Map.of("bootstrap.servers", bootstrapServers));
  }

  /** With a login and without TLS. */
  public static ClientAccess withLogin(
      String bootstrapServers, String mechanism, String user, String password) {
    return new ClientAccess(
        Map.of(
            "bootstrap.servers",
            bootstrapServers,
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            jaas(mechanism, user, password, "")));
  }

  /** A node's sasl.jaas.config with its own user of SCRAM. */
  public static String scramJaas(String user) {
    return jaas(SCRAM, user, passwordOf(user), "");
  }

  /** A node's sasl.jaas.config with these users of PLAIN. The node logs in as the first one. */
  public static String plainJaas(List<String> users) {
    String options =
        users.stream()
            .map(user -> " user_%s=\"%s\"".formatted(user, passwordOf(user)))
            .collect(Collectors.joining());
    return jaas(PLAIN, users.getFirst(), passwordOf(users.getFirst()), options);
  }

  private static String jaas(String mechanism, String user, String password, String options) {
    String module = mechanism.equals(PLAIN) ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    return "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\"%s;"
        .formatted(module, user, password, options);
  }

  /** The password that a user has in all programs of this package. */
  public static String passwordOf(String user) {
    return user + "-secret";
  }

  /** The same login over TLS. */
  public ClientAccess overTls(TlsStores trusted) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(trusted.trusting());
    all.put("security.protocol", "SASL_SSL");
    return new ClientAccess(all);
  }

  /** A new map with these settings and further ones. */
  public Map<String, Object> with(Map<String, ?> more) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(more);
    return all;
  }

  public Admin admin() {
    return Admin.create(with(Map.of()));
  }
}
