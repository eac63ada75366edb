package io.barnabas.net.sasl;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * Handles the callbacks of one authentication's SASL mechanism, and notes why the authentication
 * fails. The mechanism itself does not report the reason. For one thread.
 */
interface AuthenticationCheck extends AuthenticateCallbackHandler {
  /**
   * Called before the callbacks for each token.
   *
   * @param requestBytes the length of the request with the token; it stays in memory until the
   *     callbacks have run
   */
  void begin(int requestBytes);

  /** Why the authentication has failed, if the client's password or token is the cause. */
  Optional<String> reason();

  /** How long the client's password or token proves its identity; empty if there is no limit. */
  OptionalLong lifetimeMs();

  /** The delegation token that the client has named in place of a user. */
  default Optional<DelegationCredential> delegation() {
    return Optional.empty();
  }

  @Override
  default void configure(
      Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
    // The node has already read its settings.
  }

  @Override
  default void close() {
    // Holds nothing.
  }
}
