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
   * Called for each SASL message from the client, before the mechanism runs its callbacks.
   *
   * @param requestBytes the length of the request with the message; it stays in memory until the
   *     callbacks have run
   */
  void beforeSaslMessage(int requestBytes);

  /** Why the authentication has failed, if the client's password or token is the cause. */
  Optional<String> failureReason();

  /** Returns the refusal for a failure of the mechanism, or empty if the usual one applies. */
  default Optional<RefusedAuthenticationException> refusalFor(Exception failure) {
    return Optional.empty();
  }

  /** Returns the user's name in ACLs, given the identity that the mechanism has authenticated. */
  default String userName(String authorizationId) throws RefusedAuthenticationException {
    return authorizationId;
  }

  /**
   * Returns for how many milliseconds the client's password or token remains valid, or empty if it
   * never expires.
   */
  OptionalLong lifetimeMs();

  /**
   * Returns the delegation token whose id the client gave as its user name, or empty if it used
   * none.
   */
  default Optional<DelegationCredential> delegation() {
    return Optional.empty();
  }

  @Override
  default void configure(
      Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
    // There is nothing to configure, because the node has already read its settings.
  }

  @Override
  default void close() {
    // There are no resources to release.
  }
}
