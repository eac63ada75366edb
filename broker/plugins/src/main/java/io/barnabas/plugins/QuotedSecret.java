package io.barnabas.plugins;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;

/**
 * A client's password or token, which a callback handler may quote in an exception. Such exceptions
 * go to the log, the audit and the reports.
 */
final class QuotedSecret {
  private static final String HIDDEN = "[hidden]";

  private final String secret;

  private QuotedSecret(String secret) {
    this.secret = secret;
  }

  static Optional<QuotedSecret> findIn(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof PlainAuthenticateCallback plain) {
        return Optional.of(new QuotedSecret(new String(plain.password())));
      } else if (callback instanceof OAuthBearerValidatorCallback bearer) {
        return Optional.of(new QuotedSecret(bearer.tokenValue()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the exception itself unless it or one of its causes quotes the secret. Otherwise
   * returns a substitute without the secret and the causes. That of a refusal is a refusal too.
   */
  Exception hideIn(Exception thrown) {
    StringWriter printed = new StringWriter();
    thrown.printStackTrace(new PrintWriter(printed));
    if (!printed.toString().contains(secret)) {
      return thrown;
    }
    Exception substitute =
        thrown instanceof AuthenticationException
            ? new AuthenticationException(
                String.valueOf(thrown.getMessage()).replace(secret, HIDDEN))
            : new Exception(thrown.toString().replace(secret, HIDDEN));
    substitute.setStackTrace(thrown.getStackTrace());
    return substitute;
  }
}
