package io.barnabas.net.sasl;

import java.util.Optional;
import org.apache.kafka.common.security.scram.ScramCredential;

/** The credentials of SCRAM users and of delegation tokens. Thread-safe; never waits. */
@FunctionalInterface
public interface ScramCredentials {
  /**
   * A user's credential for one mechanism.
   *
   * @param mechanism SCRAM-SHA-256 or SCRAM-SHA-512
   */
  Optional<ScramCredential> find(String mechanism, String user);

  /**
   * Looks up a delegation token by its id, for one SCRAM mechanism. Returns empty if the token is
   * unknown or has expired.
   */
  default Optional<DelegationCredential> findDelegation(String mechanism, String tokenId) {
    return Optional.empty();
  }

  /**
   * Returns whether the credentials are loaded, so that a user without any really does not exist.
   * This may be false while the node is starting.
   */
  default boolean areLoaded() {
    return true;
  }
}
