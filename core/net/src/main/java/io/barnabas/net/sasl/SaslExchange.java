package io.barnabas.net.sasl;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/** One authentication of one client, on this node's side. For one thread. */
public final class SaslExchange {
  /**
   * The start of the SCRAM mechanism's error message about a client that repeats its nonce wrongly.
   */
  private static final String WRONG_NONCE = "Invalid client nonce";

  private final SaslServer server;
  private final AuthenticationCheck check;
  private final long maxSessionMs;

  SaslExchange(SaslServer server, AuthenticationCheck check, long maxSessionMs) {
    this.server = server;
    this.check = check;
    this.maxSessionMs = maxSessionMs;
  }

  /**
   * Takes the client's next token.
   *
   * @param requestBytes the length of the whole request
   * @return the token for the client, which may be empty
   */
  public byte[] respond(byte[] token, int requestBytes) throws RefusedAuthenticationException {
    check.begin(requestBytes);
    try {
      byte[] response = server.evaluateResponse(token);
      if (mechanism().equals(SaslServers.OAUTHBEARER) && !isComplete()) {
        // Fails at once. Otherwise the client would have to ask for the error, and some clients
        // hang up instead.
        throw new SaslAuthenticationException(new String(response, StandardCharsets.UTF_8));
      }
      return response == null ? new byte[0] : response;
    } catch (SaslAuthenticationException e) {
      throw refused(String.valueOf(e.getMessage()), e);
    } catch (SaslException | RuntimeException e) {
      throw refused(invalid(), e);
    } catch (StackOverflowError e) {
      // The library's regular expressions use stack space for each letter.
      throw new RefusedAuthenticationException(
          invalid(), "its token of %s bytes is too long to be read".formatted(token.length));
    }
  }

  /** Says nothing of the cause, which could tell a stranger which users there are. */
  private String invalid() {
    return "Authentication failed due to invalid credentials with SASL mechanism " + mechanism();
  }

  private RefusedAuthenticationException refused(String message, Exception cause) {
    return new RefusedAuthenticationException(message, reason(String.valueOf(cause.getMessage())));
  }

  private String reason(String cause) {
    return cause.startsWith(WRONG_NONCE)
        ? "its client library has a defect in SCRAM, as librdkafka has before 2.6.1: update it"
        : check.reason().orElse(RefusedAuthenticationException.quoted(cause));
  }

  public String mechanism() {
    return server.getMechanismName();
  }

  public boolean isComplete() {
    return server.isComplete();
  }

  /** The user's name. Valid once the exchange is complete. */
  public String user() {
    return server.getAuthorizationID();
  }

  /** The delegation token that the client used. Valid once the exchange is complete. */
  public Optional<DelegationCredential> delegation() {
    return check.delegation();
  }

  /**
   * The client must authenticate again after this time; 0 means never. Valid once the exchange is
   * complete.
   */
  public long sessionMs() {
    long lifetimeMs = check.lifetimeMs().orElse(maxSessionMs);
    return maxSessionMs == 0 ? lifetimeMs : Math.min(lifetimeMs, maxSessionMs);
  }
}
