package io.barnabas.net.sasl;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslServer;

/** Verifies one client's Kerberos ticket, and maps its principal to a user. For one thread. */
final class KerberosCheck implements AuthenticationCheck {
  private final KerberosAccount account;

  private KerberosCheck(KerberosAccount account) {
    this.account = account;
  }

  static SaslExchange beginExchange(KerberosAccount account, long maxSessionMs) {
    KerberosCheck check = new KerberosCheck(account);
    return new SaslExchange(check.createServer(), check, maxSessionMs);
  }

  /** Creates the JDK's GSSAPI server, with the keys of the listener's keytab. */
  private SaslServer createServer() {
    String service =
        account
            .principal()
            .filter(name -> !name.equals(KerberosAccount.ANY_PRINCIPAL))
            .map(name -> name.split("[/@]", 2)[0])
            .orElse(account.serviceName());
    try {
      // Without a host name, the JDK takes the principal from the subject and makes no DNS lookup.
      return Subject.callAs(
          account.logInToAccept(),
          () -> Sasl.createSaslServer(SaslServers.GSSAPI, service, null, Map.of(), this));
    } catch (LoginException e) {
      throw new IllegalStateException("The same login succeeded when the node started", e);
    }
  }

  /** As in Kafka, a client acts as its own principal, whichever identity it asks for. */
  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (!(callback instanceof AuthorizeCallback asked)) {
        throw new UnsupportedCallbackException(callback);
      }
      asked.setAuthorized(true);
      asked.setAuthorizedID(asked.getAuthenticationID());
    }
  }

  @Override
  public String userName(String principal) throws RefusedAuthenticationException {
    Optional<String> user = account.userNameOf(principal);
    if (user.isEmpty()) {
      String reason =
          "no rule in sasl.kerberos.principal.to.local.rules maps the principal %s to a user"
              .formatted(RefusedAuthenticationException.quoted(principal));
      throw new RefusedAuthenticationException("Authentication failed: " + reason, reason);
    }
    return user.get();
  }

  /**
   * The client is told only of a clock skew, which it may be able to correct. The other causes
   * concern the node's keytab.
   */
  @Override
  public Optional<RefusedAuthenticationException> refusalFor(Exception failure) {
    Optional<KerberosFailure> known = KerberosFailure.of(failure);
    String reason = KerberosFailure.explain(failure);
    if (known.filter(KerberosFailure::isTemporary).isPresent()) {
      return Optional.of(RefusedAuthenticationException.temporary(reason));
    }
    String message =
        known.equals(Optional.of(KerberosFailure.CLOCK_SKEW))
            ? "Authentication failed: " + reason
            : "Authentication failed due to invalid credentials with SASL mechanism GSSAPI";
    return Optional.of(new RefusedAuthenticationException(message, reason));
  }

  @Override
  public void beforeSaslMessage(int requestBytes) {
    // The request's length does not matter, because this check never waits for a server.
  }

  @Override
  public Optional<String> failureReason() {
    return Optional.empty();
  }

  /** As in Kafka, a session outlasts the ticket that began it. */
  @Override
  public OptionalLong lifetimeMs() {
    return OptionalLong.empty();
  }
}
