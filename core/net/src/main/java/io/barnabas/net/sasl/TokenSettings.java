package io.barnabas.net.sasl;

import java.net.URI;
import java.util.Map;
import java.util.Set;

/**
 * The rules for the tokens of clients that authenticate with OAUTHBEARER.
 *
 * @param claims the required claims of each token
 * @param keys the source of the keys that sign the tokens
 */
public record TokenSettings(Claims claims, Keys keys) {
  /**
   * The required claims of a token.
   *
   * @param issuer the only issuer whose tokens count
   * @param audiences a token must be for one of these; at least one
   * @param user the claim with the user's name
   * @param scope the claim with the token's scopes
   * @param clockSkewSeconds how far the issuer's clock may differ from this node's
   */
  public record Claims(
      String issuer, Set<String> audiences, String user, String scope, int clockSkewSeconds) {
    public Claims {
      audiences = Set.copyOf(audiences);
    }
  }

  /**
   * Says from where and how often the keys that verify OAuth tokens are loaded, as a JWKS document.
   *
   * @param address the URI of a file, or of a server with HTTP or HTTPS
   * @param refreshMs the pause between two reads
   * @param retryMs the pause after the first failed read; it doubles with each further one
   * @param maxRetryMs the longest pause after a failed read
   * @param tls Kafka's {@code ssl.} settings for the server; without any, the node trusts the same
   *     certificates as the JDK
   */
  public record Keys(
      URI address, long refreshMs, long retryMs, long maxRetryMs, Map<String, String> tls) {
    public Keys {
      tls = Map.copyOf(tls);
    }

    @Override
    public String toString() {
      return "keys at " + address;
    }
  }
}
