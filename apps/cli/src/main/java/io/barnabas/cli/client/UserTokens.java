package io.barnabas.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/** Ends the delegation tokens of a user. */
final class UserTokens {
  private static final long AT_ONCE = -1;

  private UserTokens() {}

  /**
   * Ends the tokens that a user owns or has asked for. A token that names the user only as a
   * renewer belongs to the job of another user, and stays.
   *
   * @return their ids; empty if this client has no login with which it may ask for tokens
   */
  static Optional<List<String>> end(Admin admin, String name) {
    KafkaPrincipal user = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    return naming(admin, user).map(tokens -> end(admin, user, tokens));
  }

  private static List<String> end(Admin admin, KafkaPrincipal user, List<DelegationToken> tokens) {
    List<String> ended = new ArrayList<>();
    for (DelegationToken token : tokens) {
      TokenInformation about = token.tokenInfo();
      if (about.owner().equals(user) || about.tokenRequester().equals(user)) {
        end(admin, token.hmac());
        ended.add(about.tokenId());
      }
    }
    return ended;
  }

  /** Ends one token, and returns the time of its end. */
  static long end(Admin admin, byte[] hmac) {
    ExpireDelegationTokenOptions atOnce =
        new ExpireDelegationTokenOptions().expiryTimePeriodMs(AT_ONCE);
    return Cluster.await(admin.expireDelegationToken(hmac, atOnce).expiryTimestamp());
  }

  private static Optional<List<DelegationToken>> naming(Admin admin, KafkaPrincipal user) {
    DescribeDelegationTokenOptions wanted =
        new DescribeDelegationTokenOptions().owners(List.of(user));
    try {
      return Optional.of(Cluster.await(admin.describeDelegationToken(wanted).delegationTokens()));
    } catch (DelegationTokenDisabledException | UnsupportedVersionException _) {
      // This cluster has no tokens.
      return Optional.of(List.of());
    } catch (UnsupportedByAuthenticationException _) {
      return Optional.empty();
    }
  }
}
