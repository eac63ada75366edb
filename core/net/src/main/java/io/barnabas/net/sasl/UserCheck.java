package io.barnabas.net.sasl;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;

/** Finds the credentials of one authentication's user for the SASL mechanism. For one thread. */
final class UserCheck implements AuthenticationCheck {
  private final SaslSettings.Mechanism mechanism;
  private final ScramCredentials credentials;
  private String user = "";
  private Optional<String> reason = Optional.empty();
  private Optional<DelegationCredential> delegation = Optional.empty();

  UserCheck(SaslSettings.Mechanism mechanism, ScramCredentials credentials) {
    this.mechanism = mechanism;
    this.credentials = credentials;
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      switch (callback) {
        case NameCallback name -> user = String.valueOf(name.getDefaultName());
        case PlainAuthenticateCallback plain ->
            plain.authenticated(verifyPassword(new String(plain.password())));
        case ScramCredentialCallback scram -> supplyScramCredential(scram);
        default -> throw new UnsupportedCallbackException(callback);
      }
    }
  }

  private boolean verifyPassword(String given) {
    Password expected = mechanism.users().get(user);
    if (expected == null) {
      reason = Optional.of("%s has no user %s".formatted(mechanism.name(), printableUserName()));
      return false;
    }
    reason = Optional.of("the password of the user %s is wrong".formatted(printableUserName()));
    // The comparison takes the same time wherever the passwords differ.
    return MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), expected.value().getBytes(StandardCharsets.UTF_8));
  }

  private Optional<ScramCredential> scramCredential() {
    Optional<ScramCredential> found = credentials.find(mechanism.name(), user);
    reason =
        Optional.of(
            found.isPresent()
                ? "the password of the user %s is wrong".formatted(printableUserName())
                : mechanismWithCredential()
                    .map(other ->
                        "the user %s has a credential for %s, but none for %s"
                            .formatted(printableUserName(), other, mechanism.name()))
                    .orElseGet(() -> "there is no user " + printableUserName()));
    return found;
  }

  private void supplyScramCredential(ScramCredentialCallback asked) {
    if (asked
        instanceof
        org.apache.kafka.common.security.token.delegation.internals
                .DelegationTokenCredentialCallback
            ofToken) {
      findDelegation();
      delegation.map(DelegationCredential::owner).ifPresent(ofToken::tokenOwner);
      delegation.map(DelegationCredential::credential).ifPresent(asked::scramCredential);
    } else {
      scramCredential().ifPresent(asked::scramCredential);
    }
  }

  /**
   * Looks up the delegation token whose id the client gave as its user name, and prepares the
   * reason to log if the authentication fails.
   */
  private void findDelegation() {
    delegation = credentials.findDelegation(mechanism.name(), user);
    // An unknown token id is not logged, because a client that mixes up its options sends the
    // secret HMAC in its place.
    reason =
        Optional.of(
            delegation.isEmpty()
                ? "its delegation token is unknown or has expired"
                : ("the HMAC of the delegation token %s is wrong, or was made with another"
                        + " delegation.token.secret.key")
                    .formatted(printableUserName()));
  }

  private Optional<String> mechanismWithCredential() {
    return List.of(SaslServers.SCRAM_SHA_256, SaslServers.SCRAM_SHA_512).stream()
        .filter(other -> credentials.find(other, user).isPresent())
        .findFirst();
  }

  private String printableUserName() {
    return RefusedAuthenticationException.quoted(user);
  }

  @Override
  public void beforeSaslMessage(int requestBytes) {
    // The request's length does not matter, because this check never waits.
  }

  @Override
  public OptionalLong lifetimeMs() {
    // The result is at least 1: the token may expire during the authentication, and 0 would mean
    // that the session never expires.
    return delegation.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(1, delegation.get().leftMs().getAsLong()));
  }

  @Override
  public Optional<DelegationCredential> delegation() {
    return delegation;
  }

  @Override
  public Optional<String> failureReason() {
    return reason;
  }
}
