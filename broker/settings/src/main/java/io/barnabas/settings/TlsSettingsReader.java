package io.barnabas.settings;

import io.barnabas.net.tls.TlsSettings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Reads how listeners are protected. As in Kafka, {@code listener.name.<name>.ssl.…}, the
 * listener's name in small letters, goes before {@code ssl.…} for that listener.
 */
final class TlsSettingsReader {
  static final String CLIENT_AUTH = "ssl.client.auth";
  private static final String SSL = "ssl.";
  private static final String NAME_RULES = "ssl.principal.mapping.rules";
  private static final String PROTOCOL = "TLSv1.3";
  private static final String VERSIONS = "ssl.enabled.protocols";
  private static final String SUITES = "ssl.cipher.suites";
  private static final String IDENTIFICATION = "ssl.endpoint.identification.algorithm";
  private static final List<String> SPOKEN = List.of("TLSv1.2", "TLSv1.3");

  private final Map<String, String> given;

  TlsSettingsReader(Map<String, String> given) {
    this.given = given;
  }

  /**
   * The settings of a listener whose protocol is SASL_SSL. As in Kafka, its clients need to show a
   * certificate only if the listener's own setting demands it.
   */
  TlsSettings readBesideSasl(String listener) throws SettingsException {
    String ownSetting = ListenerSetting.prefix(listener) + CLIENT_AUTH;
    Map<String, String> beside = new HashMap<>(given);
    beside.putIfAbsent(ownSetting, "none");
    return new TlsSettingsReader(beside).read(listener);
  }

  /** The settings of a listener whose protocol is SSL. */
  TlsSettings read(String listener) throws SettingsException {
    TlsSettings tls = readAnyStores(listener);
    check(tls, "ssl.keystore.location", "ssl.keystore.key");
    if (!"none".equals(tls.configs().get(CLIENT_AUTH))) {
      check(tls, "ssl.truststore.location", "ssl.truststore.certificates");
    }
    return tls;
  }

  /** Does not check that the settings name key and trust stores. */
  private TlsSettings readAnyStores(String listener) throws SettingsException {
    Values values = ListenerSetting.values(given, listener);
    Map<String, Object> configs = new HashMap<>(Map.of("ssl.protocol", PROTOCOL));
    for (String name : Definitions.all().names()) {
      Object value = values.get(name);
      boolean isEmpty = value instanceof String text && text.isBlank();
      if (name.startsWith(SSL) && value != null && !isEmpty) {
        configs.put(name, value);
      }
    }
    configs.put(VERSIONS, versions(values));
    for (String type : List.of("ssl.keystore.type", "ssl.truststore.type")) {
      configs.put(type, String.valueOf(values.get(type)).toUpperCase(Locale.ROOT));
    }
    TlsSettings tls = new TlsSettings(listener, configs);
    checkNameRules(tls);
    checkPath(tls, "ssl.keystore.location");
    checkPath(tls, "ssl.truststore.location");
    return tls;
  }

  /** Old files list versions that the JDK has switched off, for Apache Kafka too. */
  private static List<String> versions(Values values) throws SettingsException {
    List<String> given = values.list(VERSIONS);
    List<String> versions =
        given.isEmpty() ? SPOKEN : SPOKEN.stream().filter(given::contains).toList();
    if (versions.isEmpty()) {
      throw new SettingsException(
          "The setting %s must name TLSv1.2 or TLSv1.3.".formatted(VERSIONS));
    }
    return versions;
  }

  /**
   * The settings of the controller listener.
   *
   * @param listens false on a broker that only connects to it, which needs no key
   */
  TlsSettings readForQuorum(String listener, boolean hasSasl, boolean listens)
      throws SettingsException {
    if (!listens) {
      return readAnyStores(listener);
    }
    return hasSasl ? readBesideSasl(listener) : read(listener);
  }

  /**
   * Whether gRPC's own TLS does what the settings ask. It speaks both versions of TLS with its own
   * cipher suites, and checks host names.
   */
  boolean suitsGrpc(String listener) throws SettingsException {
    Values values = ListenerSetting.values(given, listener);
    return versions(values).contains(SPOKEN.getFirst())
        && values.list(SUITES).isEmpty()
        && values.text(IDENTIFICATION).isPresent();
  }

  static boolean hasTrustStore(TlsSettings tls) {
    return tls.configs().containsKey("ssl.truststore.location")
        || tls.configs().containsKey("ssl.truststore.certificates");
  }

  /** The settings that the operator gave. */
  Map<String, String> given() {
    return given;
  }

  private static void check(TlsSettings tls, String file, String inline) throws SettingsException {
    if (!tls.configs().containsKey(file) && !tls.configs().containsKey(inline)) {
      throw new SettingsException(
          "In listeners, %s has TLS: set %s.".formatted(tls.listener(), file));
    }
  }

  private static void checkNameRules(TlsSettings tls) throws SettingsException {
    try {
      SslPrincipalMapper _ =
          SslPrincipalMapper.fromRules(String.valueOf(tls.configs().get(NAME_RULES)));
    } catch (IllegalArgumentException e) {
      throw new SettingsException(
          "The setting %s cannot be read: %s.".formatted(NAME_RULES, e.getMessage()));
    }
  }

  private static void checkPath(TlsSettings tls, String setting) throws SettingsException {
    try {
      Path _ = Path.of(String.valueOf(tls.configs().getOrDefault(setting, "")));
    } catch (InvalidPathException e) {
      throw new SettingsException("The setting %s: %s.".formatted(setting, e.getMessage()));
    }
  }
}
