package io.barnabas.server.settings;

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
  private static final String CLIENT_AUTH = "ssl.client.auth";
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
    return new TlsSettingsReader(beside).read(listener, false);
  }

  /**
   * The settings of a listener whose protocol is SSL.
   *
   * @param trusts whether it needs a trust store even if it asks for no certificates
   */
  TlsSettings read(String listener, boolean trusts) throws SettingsException {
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
    check(tls, "ssl.keystore.location", "ssl.keystore.key");
    boolean asksForCertificates = !"none".equals(configs.get(CLIENT_AUTH));
    if (trusts || asksForCertificates) {
      check(tls, "ssl.truststore.location", "ssl.truststore.certificates");
    }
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
   * The settings of the quorum's listener. The quorum's library speaks both versions of TLS with
   * its own cipher suites, and checks host names. Settings that it would ignore are refused.
   */
  TlsSettings readForQuorum(String listener) throws SettingsException {
    Values values = ListenerSetting.values(given, listener);
    checkDefault(listener, VERSIONS, versions(values).contains(SPOKEN.getFirst()));
    checkDefault(listener, SUITES, values.list(SUITES).isEmpty());
    checkDefault(listener, IDENTIFICATION, values.text(IDENTIFICATION).isPresent());
    return read(listener, true);
  }

  private static void checkDefault(String listener, String name, boolean isKept)
      throws SettingsException {
    if (!isKept) {
      throw new SettingsException(
          ("The listener %s takes no other %s than the default: set listener.name.NAME.%s for the"
                  + " listeners that it is meant for.")
              .formatted(listener, name, name));
    }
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
