package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** The delegation token that a command names. */
record TokenLookup(String id, DelegationTokenImage token) {
  /** Finds the token, or refuses the command. */
  static TokenLookup in(ClusterImage image, String id) {
    DelegationTokenImage token = image.security().delegationTokens().get(id);
    if (token == null) {
      throw Errors.DELEGATION_TOKEN_NOT_FOUND.exception();
    }
    return new TokenLookup(id, token);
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

  /** The decision that the token ends after a period. Its response is the time of that end. */
  Decision<Long> expireIn(long periodMs, long nowMs) {
    DelegationTokenImage changed = token.expiringIn(periodMs, nowMs);
    return new Decision<>(
        List.of(new MetadataRecord.DelegationTokenChanged(id, Optional.of(changed))),
        changed.expiryMs());
  }
}
