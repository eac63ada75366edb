package io.barnabas.mirror.source;

import io.barnabas.net.peers.SaslNetwork;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * A mirror's client settings. They come with a request, so none of them names a file or a class:
 * keys and certificates are PEM text.
 */
final class SourceSettings {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";
  static final String USERNAME = "sasl.username";
  private static final String PASSWORD = "sasl.password";
  private static final String CLIENT_ID = "client.id";
  private static final String TIMEOUT = "request.timeout.ms";
  private static final List<String> NAMES =
      List.of(
          PROTOCOL,
          MECHANISM,
          USERNAME,
          PASSWORD,
          CLIENT_ID,
          TIMEOUT,
          SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
          SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
          SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
          SslConfigs.SSL_KEY_PASSWORD_CONFIG,
          SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);

  private final Map<String, String> values;

  SourceSettings(Map<String, String> values) {
    if (!NAMES.containsAll(values.keySet())) {
      throw new InvalidConfigurationException(
          "A mirror takes only these client settings: %s.".formatted(String.join(", ", NAMES)));
    }
    this.values = values;
  }

  String clientId() {
    return value(CLIENT_ID, "barnabas-mirror", ".{1,255}", "1 to 255 characters");
  }

  int requestTimeoutMs() {
    return Integer.parseInt(value(TIMEOUT, "30000", "[1-9]\\d{2,5}", "from 100 to 999999"));
  }

  Network network(World world) {
    String protocol =
        value(
                PROTOCOL,
                "PLAINTEXT",
                "(?i)(SASL_)?(PLAINTEXT|SSL)",
                "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
            .toUpperCase(Locale.ROOT);
    Network below = protocol.endsWith("SSL") ? new TlsNetwork(world, engines()) : world.network();
    return protocol.startsWith("SASL") ? new SaslNetwork(world, below, user()) : below;
  }

  private SaslUser user() {
    return new SaslUser(
        value(MECHANISM, "", "PLAIN|SCRAM-SHA-(256|512)", "PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512"),
        value(USERNAME, "", "\\P{Cc}+", "set"),
        new Password(value(PASSWORD, "", "(?s).+", "set")));
  }

  private TlsEngines engines() {
    Map<String, String> given = new HashMap<>(values);
    given.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, "PEM");
    given.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
    Map<String, Object> configs = new ConfigDef().withClientSslSupport().parse(given);
    configs.values().removeIf(Objects::isNull);
    try {
      return TlsEngines.load(new TlsSettings("SOURCE", configs));
    } catch (TlsException e) {
      throw new InvalidConfigurationException(
          "The TLS settings for the source cannot be used: certificates must be PEM, and a key"
              + " must be PKCS#8 and match its certificate and password.",
          e);
    }
  }

  private String value(String name, String otherwise, String regex, String expected) {
    String value = values.getOrDefault(name, otherwise);
    if (!value.matches(regex)) {
      throw new InvalidConfigurationException("%s must be %s.".formatted(name, expected));
    }
    return value;
  }
}
