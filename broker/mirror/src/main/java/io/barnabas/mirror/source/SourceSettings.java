package io.barnabas.mirror.source;

import io.barnabas.net.peers.SaslNetwork;
import io.barnabas.net.sasl.KerberosIdentity;
import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.net.sasl.SaslServers;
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
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * A mirror's client settings. They come with a request, so none of them names a file or a class:
 * keys and certificates are PEM text, and a keytab comes from the node's own settings.
 */
final class SourceSettings {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";
  static final String USERNAME = "sasl.username";
  private static final String PASSWORD = "sasl.password";
  private static final String SERVICE_NAME = "sasl.kerberos.service.name";
  private static final String CLIENT_ID = "client.id";
  private static final String TIMEOUT = "request.timeout.ms";
  private static final List<String> NAMES =
      List.of(
          PROTOCOL,
          MECHANISM,
          USERNAME,
          PASSWORD,
          SERVICE_NAME,
          CLIENT_ID,
          TIMEOUT,
          SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
          SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
          SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
          SslConfigs.SSL_KEY_PASSWORD_CONFIG,
          SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);

  private final Map<String, String> values;
  private final Supplier<KerberosIdentity> kerberos;

  /**
   * Checks the names of the settings.
   *
   * @param kerberos called only if the mechanism is GSSAPI; throws if the node has no credentials
   */
  SourceSettings(Map<String, String> values, Supplier<KerberosIdentity> kerberos) {
    if (!NAMES.containsAll(values.keySet())) {
      throw new InvalidConfigurationException(
          "A mirror takes only these client settings: %s.".formatted(String.join(", ", NAMES)));
    }
    this.values = values;
    this.kerberos = kerberos;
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

  private SaslIdentity user() {
    String mechanism =
        value(
            MECHANISM,
            "",
            "PLAIN|SCRAM-SHA-(256|512)|GSSAPI",
            "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or GSSAPI");
    if (mechanism.equals(SaslServers.GSSAPI)) {
      return kerberos
          .get()
          .forService(value(SERVICE_NAME, "kafka", "[\\w.-]{1,255}", "a name like kafka"));
    }
    return new SaslUser(
        mechanism,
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
