package io.barnabas.settings;

import io.barnabas.net.sasl.TokenSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Reads how the tokens of clients are checked at one listener with OAUTHBEARER. */
final class TokenSettingsReader {
  private static final Set<String> SERVERS = Set.of("http", "https");

  private final Values values;
  private final String listener;

  /** Reads the settings as they hold for the mechanism at that listener. */
  TokenSettingsReader(Values values, String listener) {
    this.values = values;
    this.listener = listener;
  }

  /**
   * Reads and checks the settings.
   *
   * @param tls the TLS options in the listener's JAAS text, for fetching the keys
   */
  TokenSettings read(Map<String, String> tls) throws SettingsException {
    URI address =
        address(
            text(
                TokenDefinitions.KEYS,
                "where its issuer's keys are, or take OAUTHBEARER out of sasl.enabled.mechanisms."
                    + " Unsigned tokens are not accepted: with them any client could be any"
                    + " principal"));
    String issuer = text(TokenDefinitions.ISSUER, "the issuer whose tokens count");
    List<String> audiences = values.list(TokenDefinitions.AUDIENCE);
    if (audiences.stream().allMatch(String::isBlank)) {
      throw missing(TokenDefinitions.AUDIENCE, "the audience that its tokens must be for");
    }
    return new TokenSettings(
        new TokenSettings.Claims(
            issuer,
            Set.copyOf(audiences),
            text(TokenDefinitions.USER_CLAIM, "the claim with the user's name"),
            text(TokenDefinitions.SCOPE_CLAIM, "the claim with the scopes"),
            values.integer(TokenDefinitions.CLOCK_SKEW)),
        new TokenSettings.Keys(
            address,
            values.number(TokenDefinitions.REFRESH),
            values.number(TokenDefinitions.RETRY),
            values.number(TokenDefinitions.MAX_RETRY),
            tls));
  }

  private String text(String setting, String meaning) throws SettingsException {
    return values.text(setting).map(String::trim).orElseThrow(() -> missing(setting, meaning));
  }

  private SettingsException missing(String setting, String meaning) {
    return new SettingsException(
        "The listener %s takes tokens (OAUTHBEARER): set %s to %s."
            .formatted(listener, setting, meaning));
  }

  private URI address(String text) throws SettingsException {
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
        "The setting %s must be like https://issuer.example.org/keys or file:///etc/keys.json, not"
                .formatted(TokenDefinitions.KEYS)
            + " %s.".formatted(text));
  }
}
