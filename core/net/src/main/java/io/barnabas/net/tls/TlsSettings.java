package io.barnabas.net.tls;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;

/**
 * The TLS settings of one listener: its own keys and the certificates that it trusts.
 *
 * @param listener its name, in capitals
 * @param configs the settings whose names begin with {@code ssl.}, in the types of Kafka's library;
 *     without those that have neither a given nor a default value
 */
public record TlsSettings(String listener, Map<String, Object> configs) {
  public TlsSettings {
    configs = Map.copyOf(configs);
  }

  /** How a peer's certificate is compared with its host name when this node connects to it. */
  public String endpointIdentificationAlgorithm() {
    return String.valueOf(configs.getOrDefault("ssl.endpoint.identification.algorithm", ""));
  }

  /** How a user's name is made from the name in a certificate. */
  public String principalMappingRules() {
    return String.valueOf(configs.getOrDefault("ssl.principal.mapping.rules", "DEFAULT"));
  }

  /** The password of the private key; empty if there is none. */
  public char[] keyPassword() {
    for (String name : List.of("ssl.key.password", "ssl.keystore.password")) {
      if (configs.get(name) instanceof Password password) {
        return password.value().toCharArray();
      }
    }
    return new char[0];
  }

  @Override
  public String toString() {
    return "TLS of " + listener;
  }
}
