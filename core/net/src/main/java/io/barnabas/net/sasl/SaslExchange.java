package io.barnabas.net.sasl;

import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.PluginException;
import io.barnabas.net.PrincipalPlugin;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The server's side of one SASL authentication of one client. Not thread-safe. */
public final class SaslExchange {
  /**
   * The start of the SCRAM mechanism's error message about a client that repeats its nonce wrongly.
   */
  private static final String WRONG_NONCE = "Invalid client nonce";

  private final SaslServer server;
  private final AuthenticationCheck check;
  private final long maxSessionMs;
  private boolean hasResponse;

  SaslExchange(SaslServer server, AuthenticationCheck check, long maxSessionMs) {
    this.server = server;
    this.check = check;
    this.maxSessionMs = maxSessionMs;
  }

  /**
   * Evaluates the client's next SASL message.
   *
   * @param requestBytes the length of the whole request that carries the message
   * @return the SASL message to send back, which may be empty
   */
  public byte[] respond(byte[] token, int requestBytes) throws RefusedAuthenticationException {
    check.beforeSaslMessage(requestBytes);
    try {
      byte[] response = server.evaluateResponse(token);
      if (mechanism().equals(SaslServers.OAUTHBEARER) && !isComplete()) {
        // Fail at once. OAUTHBEARER would otherwise wait for the client to acknowledge the error,
        // and some clients disconnect instead.
        throw new SaslAuthenticationException(new String(response, StandardCharsets.UTF_8));
      }
      hasResponse = response != null;
      return response == null ? new byte[0] : response;
    } catch (SaslAuthenticationException e) {
      throw authenticationFailure(String.valueOf(e.getMessage()), e);
    } catch (SaslException | RuntimeException e) {
      throw authenticationFailure(invalidCredentialsMessage(), e);
    } catch (StackOverflowError e) {
      // The regular expressions of Kafka's library use stack space for each character of the token.
      throw new RefusedAuthenticationException(
          invalidCredentialsMessage(),
          "its token of %s bytes is too long to be read".formatted(token.length));
    }
  }

  /**
   * Returns whether the mechanism responds to the latest message, even if with an empty one. GSSAPI
   * does not respond to the client's last message.
   */
  public boolean hasResponse() {
    return hasResponse;
  }

  /**
   * Returns the error message for the client. It omits the cause, which could reveal which users
   * exist.
   */
  private String invalidCredentialsMessage() {
    return "Authentication failed due to invalid credentials with SASL mechanism " + mechanism();
  }

  private RefusedAuthenticationException authenticationFailure(String message, Exception cause) {
    return check
        .refusalFor(cause)
        .orElseGet(() ->
            new RefusedAuthenticationException(
                message, reason(String.valueOf(cause.getMessage()))));
  }

  private String reason(String cause) {
    return cause.startsWith(WRONG_NONCE)
        ? "its client library has a defect in SCRAM, as librdkafka has before 2.6.1: update it"
        : check.failureReason().orElse(RefusedAuthenticationException.quoted(cause));
  }

  public String mechanism() {
    return server.getMechanismName();
  }

  public boolean isComplete() {
    return server.isComplete();
  }

  /**
   * Returns the name of the authenticated user. Valid once the exchange is complete.
   *
   * @throws RefusedAuthenticationException if the client's identity maps to no user
   */
  public String user() throws RefusedAuthenticationException {
    return check.userName(server.getAuthorizationID());
  }

  /** Returns the identity that the mechanism has authenticated, before any mapping. */
  public String authorizationId() {
    return server.getAuthorizationID();
  }

  /** Has a plug-in build the client's principal. Valid once the exchange is complete. */
  public BuiltPrincipal buildPrincipal(
      PrincipalPlugin plugin, Client client, Optional<SSLSession> tls)
      throws RefusedAuthenticationException {
    var proved =
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, authorizationId(), delegation().isPresent());
    try {
      return plugin.build(client.withPrincipal(proved), tls, Optional.of(server));
    } catch (AuthenticationException e) {
      throw RefusedAuthenticationException.ofPrincipalBuilder(e);
    } catch (PluginException e) {
      throw RefusedAuthenticationException.temporary(e.reason());
    }
  }

  /** The delegation token that the client used. Valid once the exchange is complete. */
  public Optional<DelegationCredential> delegation() {
    return check.delegation();
  }

  /**
   * Returns after how many milliseconds the client must authenticate again, or 0 for never. Valid
   * once the exchange is complete.
   */
  public long sessionMs() {
    long lifetimeMs = check.lifetimeMs().orElse(maxSessionMs);
    return maxSessionMs == 0 ? lifetimeMs : Math.min(lifetimeMs, maxSessionMs);
  }
}
