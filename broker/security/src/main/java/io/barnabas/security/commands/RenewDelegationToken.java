package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;

/**
 * The controller command that extends a delegation token's validity to a period from now. Its
 * response is the new expiry time.
 *
 * @param user the user that requests the renewal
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
