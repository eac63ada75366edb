package io.barnabas.metadata;

import java.util.function.Predicate;

/**
 * Lets a delegation token count for a period from now on. The answer is the token's new end.
 *
 * @param hasHmac whether the token of an id has the request's HMAC
 * @param user asks for the change
 * @param periodMs 1 or more
 */
public record RenewDelegationToken(Predicate<String> hasHmac, String user, long periodMs)
    implements Command<Long> {
  @Override
  public Decision<Long> decide(ClusterImage image, long nowMs) {
    FoundToken found = FoundToken.in(image, hasHmac);
    found.checkNotExpired(nowMs);
    found.checkRenewer(user);
    return found.expireIn(periodMs, nowMs);
  }
}
