package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/** The delegation token that a request names by its HMAC. */
record FoundToken(String id, DelegationTokenImage token) {
  /**
   * Finds the token.
   *
   * @param hasHmac whether the token of an id has the request's HMAC
   */
  static FoundToken in(ClusterImage image, Predicate<String> hasHmac) {
    return image.security().delegationTokens().entrySet().stream()
        .filter(entry -> hasHmac.test(entry.getKey()))
        .findFirst()
        .map(entry -> new FoundToken(entry.getKey(), entry.getValue()))
        .orElseThrow(Errors.DELEGATION_TOKEN_NOT_FOUND::exception);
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
