package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;

/**
 * Lets a delegation token count for a period from now on. The response is the token's new end.
 *
 * @param user asks for the change
 * @param periodMs 1 or more
 */
public record RenewDelegationToken(String id, String user, long periodMs) implements Command<Long> {
  @Override
  public Decision<Long> decide(ClusterImage image, long nowMs) {
    TokenLookup found = TokenLookup.in(image, id);
    found.checkNotExpired(nowMs);
    found.checkRenewer(user);
    return found.expireIn(periodMs, nowMs);
  }
}
