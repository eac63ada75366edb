package io.barnabas.console.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/**
 * A SASL callback handler that gives a Kafka client the OAuth token with which the console's user
 * signed in. Kafka instantiates it by class name.
 */
public final class GivenTokenHandler implements AuthenticateCallbackHandler {
  /** The JAAS option that holds the token. */
  static final String OPTION = "token";

  /**
   * The expiry time that is reported to the Kafka client. It is far in the future, because the
   * token cannot be refreshed; brokers check the real expiry.
   */
  private static final long END_MS = Long.MAX_VALUE / 2;

  private String token = "";

  @Override
  public void configure(
      Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
    token = String.valueOf(entries.getFirst().getOptions().get(OPTION));
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (!(callback instanceof OAuthBearerTokenCallback asked)) {
        throw new UnsupportedCallbackException(callback);
      }
      asked.token(new BasicOAuthBearerToken(token, Set.of(), END_MS, "console", null));
    }
  }

  @Override
  public void close() {
    // Holds nothing open.
  }
}
