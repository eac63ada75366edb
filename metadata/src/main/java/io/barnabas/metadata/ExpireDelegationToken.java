package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Ends a delegation token after a period. The answer is the token's new end.
 *
 * @param hasHmac whether the token of an id has the request's HMAC
 * @param user asks for the change
 * @param periodMs less than 0 removes the token at once
 */
public record ExpireDelegationToken(Predicate<String> hasHmac, String user, long periodMs)
    implements Command<Long> {
  @Override
  public Decision<Long> decide(ClusterImage image, long nowMs) {
    FoundToken found = FoundToken.in(image, hasHmac);
    found.checkRenewer(user);
    if (periodMs < 0) {
      return new Decision<>(
          List.of(new Fact.DelegationTokenChanged(found.id(), Optional.empty())), nowMs);
    }
    found.checkNotExpired(nowMs);
    return found.expireIn(periodMs, nowMs);
  }
}
