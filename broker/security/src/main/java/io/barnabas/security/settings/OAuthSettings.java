package io.barnabas.security.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.net.sasl.TokenSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Setting.Scope;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.Values;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The settings of authentication with the tokens of an OIDC issuer (OAUTHBEARER). */
final class OAuthSettings {
  private static final Set<String> SERVERS = Set.of("http", "https");

  private static final Declarations.Builder DECLARE = new Declarations.Builder(Scope.MECHANISM);

  private static final Setting<String> KEYS =
      DECLARE
          .ofString("sasl.oauthbearer.jwks.endpoint.url", "")
          .per(Scope.LISTENER)
          .doc(
              "The location of the keys that verify clients' tokens, for listeners with"
                  + " OAUTHBEARER: an address of the issuer with https:, or a file like"
                  + " file:///etc/keys.json. The content is a JWKS. This and all other"
                  + " sasl.oauthbearer settings may be given for a listener, or a mechanism of it,"
                  + " as sasl.jaas.config is.");
  private static final Setting<String> ISSUER =
      DECLARE
          .ofString("sasl.oauthbearer.expected.issuer", "")
          .per(Scope.LISTENER)
          .doc(
              "The issuer (iss) that tokens must name. Must be given for listeners with"
                  + " OAUTHBEARER.");
  private static final Setting<List<String>> AUDIENCE =
      DECLARE
          .ofList("sasl.oauthbearer.expected.audience", "")
          .per(Scope.LISTENER)
          .doc(
              "Tokens must be for one of these audiences (aud). Must be given for listeners with"
                  + " OAUTHBEARER.");
  private static final Setting<String> USER_CLAIM =
      DECLARE
          .ofString("sasl.oauthbearer.sub.claim.name", "sub")
          .per(Scope.LISTENER)
          .doc(LOW, "The claim of a token that names the principal.");
  private static final Setting<String> SCOPE_CLAIM =
      DECLARE
          .ofString("sasl.oauthbearer.scope.claim.name", "scope")
          .per(Scope.LISTENER)
          .doc(LOW, "The claim of a token with its scopes. They allow no operations: ACLs do.");
  private static final Setting<Integer> CLOCK_SKEW =
      DECLARE
          .ofInt("sasl.oauthbearer.clock.skew.seconds", 30, atLeast(0))
          .per(Scope.LISTENER)
          .doc(LOW, "How far the clocks of the tokens' issuer and of this node may differ.");
  private static final Setting<Long> REFRESH_MS =
      DECLARE
          .ofLong("sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, atLeast(1))
          .per(Scope.LISTENER)
          .doc(
              LOW,
              "The pause between two reads of the tokens' keys. A token with an unknown key causes"
                  + " one at once. A file is read every 30 s.");
  private static final Setting<Long> RETRY_MS =
      DECLARE
          .ofLong("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", 100, atLeast(1))
          .nearest(given -> given == 0 ? 1 : given)
          .per(Scope.LISTENER)
          .doc(
              LOW,
              "The pause after a failed read of the tokens' keys. It doubles with each further"
                  + " failure.");
  private static final Setting<Long> MAX_RETRY_MS =
      DECLARE
          .ofLong("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 10_000, atLeast(1))
          .nearest(given -> given == 0 ? 1 : given)
          .per(Scope.LISTENER)
          .doc(LOW, "The longest pause after a failed read.");

  static final Declarations ALL = DECLARE.build();

  private OAuthSettings() {}

  /**
   * Reads and checks the settings of one listener.
   *
   * @param values as they hold for the mechanism at that listener
   * @param tls the TLS options in the listener's JAAS text, for fetching the keys
   */
  static TokenSettings read(Values values, String listener, Map<String, String> tls)
      throws SettingsException {
    String keys =
        "where its issuer's keys are, or take OAUTHBEARER out of sasl.enabled.mechanisms. Unsigned"
            + " tokens are not accepted: with them any client could be any principal";
    URI address = address(required(values, listener, KEYS, keys));
    String issuer = required(values, listener, ISSUER, "the issuer whose tokens count");
    if (values.get(AUDIENCE).stream().allMatch(String::isBlank)) {
      throw missing(listener, AUDIENCE, "the audience that its tokens must be for");
    }
    return new TokenSettings(
        new TokenSettings.Claims(
            issuer,
            Set.copyOf(values.get(AUDIENCE)),
            required(values, listener, USER_CLAIM, "the claim with the user's name"),
            required(values, listener, SCOPE_CLAIM, "the claim with the scopes"),
            values.get(CLOCK_SKEW)),
        new TokenSettings.Keys(
            address, values.get(REFRESH_MS), values.get(RETRY_MS), values.get(MAX_RETRY_MS), tls));
  }

  private static String required(
      Values values, String listener, Setting<String> setting, String meaning)
      throws SettingsException {
    return values.text(setting).orElseThrow(() -> missing(listener, setting, meaning));
  }

  private static SettingsException missing(String listener, Setting<?> setting, String meaning) {
    return new SettingsException(
        "The listener %s takes tokens (OAUTHBEARER): set %s to %s."
            .formatted(listener, setting, meaning));
  }

  private static URI address(String text) throws SettingsException {
    try {
      URI address = new URI(text);
      String scheme = String.valueOf(address.getScheme()).toLowerCase(Locale.ROOT);
      boolean isFile = scheme.equals("file") && String.valueOf(address.getPath()).startsWith("/");
      if (isFile || (SERVERS.contains(scheme) && address.getHost() != null)) {
        return isFile ? new URI("file", null, address.getPath(), null) : address;
      }
    } catch (URISyntaxException e) {
      // The exception below describes the right form.
    }
    throw new SettingsException(
        ("The setting %s must be like https://issuer.example.org/keys or"
                + " file:///etc/keys.json, not %s.")
            .formatted(KEYS, text));
  }
}
