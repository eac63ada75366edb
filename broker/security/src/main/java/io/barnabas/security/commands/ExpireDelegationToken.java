package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;

/**
 * Ends a delegation token after a period. The response is the token's new end.
 *
 * @param user asks for the change
 * @param isOperator whether the user may remove the tokens of all users
 * @param periodMs less than 0 removes the token at once
 */
public record ExpireDelegationToken(String id, String user, boolean isOperator, long periodMs)
    implements Command<Long> {
  /**
   * The client id with which an operator removes the tokens of other users. Other clients get the
   * responses of Apache Kafka, which refuses even super users.
   */
  public static final String OPERATOR_CLIENT_ID = "barnabas-tokens";

  @Override
  public Decision<Long> decide(ClusterImage image, long nowMs) {
    TokenLookup found = TokenLookup.in(image, id);
    if (!isOperator || periodMs >= 0) {
      found.checkRenewer(user);
    }
    if (periodMs < 0) {
      return new Decision<>(
          List.of(new MetadataRecord.DelegationTokenChanged(found.id(), Optional.empty())), nowMs);
    }
    found.checkNotExpired(nowMs);
    return found.expireIn(periodMs, nowMs);
  }
}
