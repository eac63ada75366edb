package io.barnabas.chaos.secured;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.jspecify.annotations.Nullable;

/**
 * Gives a running client its user's newest password at each authentication. Kafka's client creates
 * it.
 */
public final class PasswordHandler implements AuthenticateCallbackHandler {
  private @Nullable Password password;

  @Override
  public void configure(
      Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
    password = ClientAuthentications.in(settings).password();
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    Password known = Objects.requireNonNull(password);
    for (Callback callback : callbacks) {
      switch (callback) {
        case NameCallback name -> name.setName(known.user().label());
        case PasswordCallback secret -> secret.setPassword(known.value().toCharArray());
        default -> throw new UnsupportedCallbackException(callback);
      }
    }
  }

  @Override
  public void close() {
    // Holds nothing that must be released.
  }
}
