package io.barnabas.net.sasl;

import io.barnabas.net.PluginException;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/**
 * Passes the callbacks of one authentication to a server callback handler plug-in. For one thread.
 */
final class PluginCheck implements AuthenticationCheck {
  private final Clock clock;
  private final CallbackHandler plugin;

  /** Checks delegation tokens, which only the cluster metadata knows. */
  private final UserCheck delegationTokens;

  private Optional<String> failure = Optional.empty();
  private Optional<String> refusal = Optional.empty();
  private OptionalLong tokenLifetimeMs = OptionalLong.empty();

  PluginCheck(Clock clock, CallbackHandler plugin, UserCheck delegationTokens) {
    this.clock = clock;
    this.plugin = plugin;
    this.delegationTokens = delegationTokens;
  }

  @Override
  public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
    if (Arrays.stream(callbacks).anyMatch(PluginCheck::isOfDelegationToken)) {
      delegationTokens.handle(callbacks);
      return;
    }
    try {
      plugin.handle(callbacks);
    } catch (PluginException e) {
      // The mechanisms turn every exception into wrong credentials, so the cause is kept here.
      failure = Optional.of(e.reason());
      throw e;
    } catch (AuthenticationException e) {
      String message = RefusedAuthenticationException.quoted(String.valueOf(e.getMessage()));
      refusal = Optional.of("the callback handler refuses it: " + message);
      throw e;
    }
    for (Callback callback : callbacks) {
      if (callback instanceof OAuthBearerValidatorCallback asked && asked.token() != null) {
        // A lifetime of 0 would mean that the session never expires.
        tokenLifetimeMs =
            OptionalLong.of(Math.max(1, asked.token().lifetimeMs() - clock.wallTimeMillis()));
      }
    }
  }

  @Override
  public void beforeSaslMessage(int requestBytes) {
    // The request's length does not matter, because the plug-in's queue and time limit bound the
    // wait.
  }

  @Override
  public Optional<RefusedAuthenticationException> refusalFor(Exception cause) {
    return failure.map(RefusedAuthenticationException::temporary);
  }

  @Override
  public Optional<String> failureReason() {
    return refusal.or(delegationTokens::failureReason);
  }

  @Override
  public OptionalLong lifetimeMs() {
    return tokenLifetimeMs.isPresent() ? tokenLifetimeMs : delegationTokens.lifetimeMs();
  }

  @Override
  public Optional<DelegationCredential> delegation() {
    return delegationTokens.delegation();
  }

  private static boolean isOfDelegationToken(Callback callback) {
    return callback
        instanceof
        org.apache.kafka.common.security.token.delegation.internals
            .DelegationTokenCredentialCallback;
  }
}
