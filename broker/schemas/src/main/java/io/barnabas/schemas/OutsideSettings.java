package io.barnabas.schemas;

import io.barnabas.schemas.outside.OutsideAddress;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * The settings that point a node to an external schema registry, which is used instead of the
 * built-in one.
 */
public final class OutsideSettings {
  private static final String PREFIX = "schema.registry.";
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<List<String>> URL =
      DECLARE
          .ofList(PREFIX + "url", "")
          .doc(
              "The addresses of an outside schema registry, such as https://registry:8081. The"
                  + " console and the commands read schemas there, through this node. Not with"
                  + " schema.registry.listener.");

  private static final Setting<Optional<Password>> USER_INFO =
      DECLARE
          .ofPassword(PREFIX + "basic.auth.user.info")
          .doc("USER:PASSWORD for the outside registry. The node only reads.");

  private static final Setting<String> TRUST_STORE =
      DECLARE
          .ofString(PREFIX + "ssl.truststore.location", "")
          .doc(
              "The certificates that are trusted for the outside registry. Empty means Java's"
                  + " own.");

  private static final Setting<String> TRUST_STORE_TYPE =
      DECLARE
          .ofString(PREFIX + "ssl.truststore.type", "JKS")
          .doc("That file's format: JKS, PKCS12 or PEM.");

  private static final Setting<Optional<Password>> TRUST_STORE_PASSWORD =
      DECLARE.ofPassword(PREFIX + "ssl.truststore.password").doc("That file's password.");

  /** The settings for an external registry, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build(OutsideSettings::check);

  private OutsideSettings() {}

  private static void check(SettingsReader reader) throws SettingsException {
    reader.requireValid(URL, USER_INFO, SchemaSettings.LISTENER);
    Values values = reader.values();
    if (!values.get(URL).isEmpty() && !values.get(SchemaSettings.LISTENER).isEmpty()) {
      throw new SettingsException(
          "%s names an outside registry, and %s starts the built-in one. Remove one of them."
              .formatted(URL, SchemaSettings.LISTENER));
    }
    // No value is shown, because it may hold a password.
    if (!values.get(URL).stream().allMatch(OutsideSettings::isAddress)) {
      throw new SettingsException(
          "%s must be like http://host:port or https://host:port. Credentials go in %s."
              .formatted(URL, USER_INFO));
    }
    if (values.get(USER_INFO).filter(it -> !it.value().contains(":")).isPresent()) {
      throw new SettingsException(USER_INFO + " must be like USER:PASSWORD.");
    }
  }

  private static boolean isAddress(String text) {
    try {
      URI address = new URI(text);
      return text.matches("https?://[^@?#]+")
          && address.getHost() != null
          && address.getPort() < 1 << 16;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /**
   * Returns the URLs, credentials and trust store of the external schema registry, or empty if none
   * is configured.
   */
  static Optional<OutsideAddress> address(NodeSettings settings) {
    if (settings.get(URL).isEmpty()) {
      return Optional.empty();
    }
    Map<String, Object> tls = new HashMap<>();
    if (!settings.get(TRUST_STORE).isEmpty()) {
      tls.put("ssl.truststore.location", settings.get(TRUST_STORE));
      tls.put("ssl.truststore.type", settings.get(TRUST_STORE_TYPE));
      settings.get(TRUST_STORE_PASSWORD).ifPresent(it -> tls.put("ssl.truststore.password", it));
    }
    return Optional.of(new OutsideAddress(settings.get(URL), settings.get(USER_INFO), tls));
  }
}
