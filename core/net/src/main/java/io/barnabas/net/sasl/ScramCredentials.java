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

  /** The delegation token of an id, for one mechanism; empty if it is unknown or has ended. */
  default Optional<DelegationCredential> findDelegation(String mechanism, String tokenId) {
    return Optional.empty();
  }

  /** Whether a user without credentials does not exist. A starting node may not know it yet. */
  default boolean areKnown() {
    return true;
  }
}
