package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** The delegation token that a command names. */
record FoundToken(String id, DelegationTokenImage token) {
  /** Finds the token, or refuses the command. */
  static FoundToken in(ClusterImage image, String id) {
    DelegationTokenImage token = image.security().delegationTokens().get(id);
    if (token == null) {
      throw Errors.DELEGATION_TOKEN_NOT_FOUND.exception();
    }
    return new FoundToken(id, token);
  }

  void checkRenewer(String user) {
    if (!token.mayBeRenewedBy(user)) {
      throw Errors.DELEGATION_TOKEN_OWNER_MISMATCH.exception();
    }
  }

  void checkNotExpired(long nowMs) {
    if (token.hasExpired(nowMs)) {
      throw Errors.DELEGATION_TOKEN_EXPIRED.exception();
    }
  }

  /** The decision that the token ends after a period. Its answer is the time of that end. */
  Decision<Long> expireIn(long periodMs, long nowMs) {
    DelegationTokenImage changed = token.expiringIn(periodMs, nowMs);
    return new Decision<>(
        List.of(new Fact.DelegationTokenChanged(id, Optional.of(changed))), changed.expiryMs());
  }
}
