package io.barnabas.security.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import io.barnabas.net.tls.TlsSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Setting.Scope;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;
import org.apache.kafka.common.config.ConfigDef.ValidList;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * The settings of listeners with the protocols SSL and SASL_SSL.
 *
 * @param byListener of each such listener but the controller listener
 */
record ListenerTls(Map<String, TlsSettings> byListener) {
  private static final List<String> SUPPORTED_VERSIONS = List.of("TLSv1.2", "TLSv1.3");
  private static final Validator STORE_TYPES =
      CaseInsensitiveValidString.in("JKS", "JCEKS", "PKCS12", "PEM");
  private static final Declarations.Builder DECLARE = new Declarations.Builder(Scope.LISTENER);

  private static final Setting<String> KEY_STORE_TYPE =
      DECLARE
          .ofString("ssl.keystore.type", "JKS", STORE_TYPES)
          .doc("The format of ssl.keystore.location.");
  private static final Setting<String> KEY_STORE =
      DECLARE
          .ofString("ssl.keystore.location", "")
          .doc(
              HIGH,
              "The file with this node's private key and certificate, for listeners with TLS."
                  + " listener.name.NAME.ssl.keystore.location, NAME in lower case, overrides it"
                  + " for one listener. The same holds for all settings that begin with ssl. In a"
                  + " PEM file the key comes first, then the certificate and its chain. A file that"
                  + " changes is reloaded within a minute.");
  private static final Setting<Optional<Password>> KEY =
      DECLARE
          .ofPassword("ssl.keystore.key")
          .doc(
              HIGH,
              "The private key as PEM text, in place of ssl.keystore.location; ssl.keystore.type"
                  + " must be PEM.");
  private static final Setting<String> TRUST_STORE_TYPE =
      DECLARE
          .ofString("ssl.truststore.type", "JKS", STORE_TYPES)
          .doc("The format of ssl.truststore.location.");
  private static final Setting<String> TRUST_STORE =
      DECLARE
          .ofString("ssl.truststore.location", "")
          .doc(
              HIGH,
              "The file with the certificate authorities that this node trusts. A node that only"
                  + " presents its own certificate to clients needs none.");
  private static final Setting<Optional<Password>> TRUSTED =
      DECLARE
          .ofPassword("ssl.truststore.certificates")
          .doc(
              HIGH,
              "The certificates that this node trusts as PEM text, in place of"
                  + " ssl.truststore.location; ssl.truststore.type must be PEM.");
  static final Setting<String> CLIENT_AUTH =
      DECLARE
          .ofString("ssl.client.auth", "none", ValidString.in("required", "requested", "none"))
          .doc(
              "Whether clients must present a certificate too (mutual TLS). For listeners with the"
                  + " protocol SASL_SSL only listener.name.NAME.ssl.client.auth counts.");
  private static final Setting<String> PRINCIPAL_RULES =
      DECLARE
          .ofString("ssl.principal.mapping.rules", "DEFAULT")
          .doc(
              "How the subject of a client's certificate becomes its principal, as in Kafka:"
                  + " RULE:pattern/replacement/ with L or U behind it for lower or upper case, and"
                  + " commas between rules. The first rule that matches counts. DEFAULT takes the"
                  + " subject as it is.");
  private static final Setting<List<String>> VERSIONS =
      DECLARE
          .ofList(
              "ssl.enabled.protocols",
              "TLSv1.2,TLSv1.3",
              ValidList.in(true, "TLSv1.2", "TLSv1.3", "TLSv1.1", "TLSv1", "SSLv3"))
          .doc("The versions of TLS. Those before TLSv1.2 are ignored.");
  private static final Setting<List<String>> CIPHER_SUITES =
      DECLARE
          .ofList("ssl.cipher.suites", "")
          .doc(
              LOW,
              "The cipher suites that are used, by their names in Java. Empty means those of the"
                  + " JDK.");
  private static final Setting<String> HOST_CHECK =
      DECLARE
          .ofString(
              "ssl.endpoint.identification.algorithm",
              "https",
              CaseInsensitiveValidString.in("https", ""))
          .doc(
              LOW,
              "How a node checks that a peer's certificate is for the host that it connects to."
                  + " Empty switches the check off.");

  // Only Kafka's library reads these.
  static {
    DECLARE
        .ofPassword("ssl.keystore.password")
        .doc(HIGH, "The password of the file in ssl.keystore.location.");
    DECLARE
        .ofPassword("ssl.key.password")
        .doc(
            HIGH,
            "The password of the private key in ssl.keystore.location, if the key has one of its"
                + " own.");
    DECLARE
        .ofPassword("ssl.keystore.certificate.chain")
        .doc(HIGH, "The certificate for ssl.keystore.key and its chain, as PEM text.");
    DECLARE
        .ofPassword("ssl.truststore.password")
        .doc(HIGH, "The password of the file in ssl.truststore.location.");
  }

  static final Declarations ALL = DECLARE.build(ListenerTls::check);

  private static void check(SettingsReader reader) throws SettingsException {
    ListenerSettings listeners = reader.require(ListenerSettings.class);
    Map<String, TlsSettings> read = new HashMap<>();
    for (ListenerAddress listener : listeners.listeners()) {
      String name = listener.name();
      if (listeners.hasTls(name)) {
        read.put(name, forServer(reader.values(), name, listeners.hasSasl(name)));
      }
    }
    reader.keep(new ListenerTls(Map.copyOf(read)));
  }

  /**
   * The settings of a listener that this node binds. As in Kafka, a listener with SASL asks for
   * clients' certificates only if its own setting says so.
   */
  static TlsSettings forServer(Values all, String listener, boolean hasSasl)
      throws SettingsException {
    Map<String, Object> configs = configs(all.forListener(listener));
    if (hasSasl && all.givenText(CLIENT_AUTH.nameFor(listener)).isEmpty()) {
      configs.put(CLIENT_AUTH.name(), "none");
    }
    TlsSettings tls = new TlsSettings(listener, configs);
    if (!has(tls, KEY_STORE) && !has(tls, KEY)) {
      throw missing(listener, KEY_STORE);
    }
    if (!"none".equals(configs.get(CLIENT_AUTH.name())) && !hasTrustStore(tls)) {
      throw missingTrustStore(listener);
    }
    return tls;
  }

  /** The settings of a listener that this node only connects to. It needs no stores for that. */
  static TlsSettings forClient(Values all, String listener) throws SettingsException {
    return new TlsSettings(listener, configs(all.forListener(listener)));
  }

  private static Map<String, Object> configs(Values values) throws SettingsException {
    Map<String, Object> configs = values.asConfigs(ALL);
    configs.put("ssl.protocol", SUPPORTED_VERSIONS.getLast());
    configs.put(VERSIONS.name(), versions(values));
    for (Setting<String> type : List.of(KEY_STORE_TYPE, TRUST_STORE_TYPE)) {
      configs.put(type.name(), values.get(type).toUpperCase(Locale.ROOT));
    }
    try {
      SslPrincipalMapper _ =
          SslPrincipalMapper.fromRules(String.valueOf(configs.get(PRINCIPAL_RULES.name())));
    } catch (IllegalArgumentException e) {
      throw new SettingsException(
          "The setting %s cannot be read: %s.".formatted(PRINCIPAL_RULES, e.getMessage()));
    }
    for (Setting<String> store : List.of(KEY_STORE, TRUST_STORE)) {
      try {
        Path _ = Path.of(values.get(store));
      } catch (InvalidPathException e) {
        throw new SettingsException("The setting %s: %s.".formatted(store, e.getMessage()));
      }
    }
    return configs;
  }

  /**
   * Returns the enabled TLS versions, limited to 1.2 and 1.3. Older versions in the setting are
   * ignored, because the JDK disables them, for Apache Kafka too.
   */
  private static List<String> versions(Values values) throws SettingsException {
    List<String> given = values.get(VERSIONS);
    List<String> versions =
        given.isEmpty()
            ? SUPPORTED_VERSIONS
            : SUPPORTED_VERSIONS.stream().filter(given::contains).toList();
    if (versions.isEmpty()) {
      throw new SettingsException(
          "The setting %s must name TLSv1.2 or TLSv1.3.".formatted(VERSIONS));
    }
    return versions;
  }

  /**
   * Whether gRPC's own TLS does what the settings ask. It speaks both versions of TLS with its own
   * cipher suites, and checks host names.
   */
  static boolean suitsGrpc(Values all, String listener) throws SettingsException {
    Values values = all.forListener(listener);
    return versions(values).contains(SUPPORTED_VERSIONS.getFirst())
        && values.get(CIPHER_SUITES).isEmpty()
        && values.text(HOST_CHECK).isPresent();
  }

  static boolean hasTrustStore(TlsSettings tls) {
    return has(tls, TRUST_STORE) || has(tls, TRUSTED);
  }

  private static boolean has(TlsSettings tls, Setting<?> setting) {
    return tls.configs().containsKey(setting.name());
  }

  static SettingsException missingTrustStore(String listener) {
    return missing(listener, TRUST_STORE);
  }

  private static SettingsException missing(String listener, Setting<?> store) {
    return new SettingsException("In listeners, %s has TLS: set %s.".formatted(listener, store));
  }
}
