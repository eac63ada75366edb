package io.barnabas.admin.security;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.reports.json.Json;
import io.barnabas.security.commands.ExpireDelegationToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/** Creates, lists, renews and expires delegation tokens. */
public final class Tokens {
  /** A client with this id may expire the tokens of other users, if the ACLs allow it. */
  public static final String OPERATOR_CLIENT_ID = ExpireDelegationToken.OPERATOR_CLIENT_ID;

  private static final long AT_ONCE = -1;

  private Tokens() {}

  /** A token without its secret. No renewal lets it last beyond {@code latestExpiryMs}. */
  public record Token(
      String id, String owner, List<String> renewers, long expiryMs, long latestExpiryMs) {
    private static Token of(TokenInformation token) {
      return new Token(
          token.tokenId(),
          token.owner().getName(),
          token.renewers().stream().map(KafkaPrincipal::getName).toList(),
          token.expiryTimestamp(),
          token.maxTimestamp());
    }
  }

  /** A new token with its secret, in base 64. */
  public record Created(@Json.Inline Token token, String hmac) {}

  public record Expiry(String id, long expiryMs) {}

  /** Creates a token, by default for the caller and with the nodes' longest lifetime. */
  public static Created create(
      Admin admin, Optional<String> owner, List<String> renewers, Optional<Duration> lifetime) {
    CreateDelegationTokenOptions options =
        new CreateDelegationTokenOptions()
            .renewers(renewers.stream().map(Principals::parseUserName).map(Tokens::user).toList());
    owner.ifPresent(name -> options.owner(user(Principals.parseUserName(name))));
    lifetime.ifPresent(time -> options.maxLifetimeMs(time.toMillis()));
    DelegationToken token = Blocking.await(admin.createDelegationToken(options).delegationToken());
    return new Created(Token.of(token.tokenInfo()), token.hmacAsBase64String());
  }

  /** The tokens that the caller may see, the oldest first. */
  public static List<Token> list(Admin admin) {
    return Blocking.await(admin.describeDelegationToken().delegationTokens()).stream()
        .map(DelegationToken::tokenInfo)
        .sorted(Comparator.comparingLong(TokenInformation::issueTimestamp))
        .map(Token::of)
        .toList();
  }

  public static Expiry renew(Admin admin, String id) {
    return new Expiry(
        id, Blocking.await(admin.renewDelegationToken(hmac(admin, id)).expiryTimestamp()));
  }

  /** Expires a token now. */
  public static Expiry expire(Admin admin, String id) {
    return new Expiry(id, expireNow(admin, hmac(admin, id)));
  }

  /**
   * Expires the tokens that a user owns or has requested. A token that names the user only as a
   * renewer belongs to the job of another user, and stays.
   *
   * @return their ids; empty if this client is not authenticated in a way that allows token
   *     requests
   */
  static Optional<List<String>> expireAllOf(Admin admin, String name) {
    KafkaPrincipal user = user(name);
    return tokensNamingUser(admin, user).map(tokens -> expireNow(admin, user, tokens));
  }

  /** Whether this client sees a token that the user owns or has requested. */
  public static boolean existFor(Admin admin, String name) {
    return tokensNamingUser(admin, user(name)).orElse(List.of()).stream()
        .anyMatch(token -> belongsTo(token.tokenInfo(), user(name)));
  }

  private static boolean belongsTo(TokenInformation token, KafkaPrincipal user) {
    return token.owner().equals(user) || token.tokenRequester().equals(user);
  }

  private static List<String> expireNow(
      Admin admin, KafkaPrincipal user, List<DelegationToken> tokens) {
    List<String> ended = new ArrayList<>();
    for (DelegationToken token : tokens) {
      TokenInformation about = token.tokenInfo();
      if (belongsTo(about, user)) {
        expireNow(admin, token.hmac());
        ended.add(about.tokenId());
      }
    }
    return ended;
  }

  /** Expires one token immediately, and returns its expiry time in epoch milliseconds. */
  private static long expireNow(Admin admin, byte[] hmac) {
    ExpireDelegationTokenOptions atOnce =
        new ExpireDelegationTokenOptions().expiryTimePeriodMs(AT_ONCE);
    return Blocking.await(admin.expireDelegationToken(hmac, atOnce).expiryTimestamp());
  }

  private static Optional<List<DelegationToken>> tokensNamingUser(
      Admin admin, KafkaPrincipal user) {
    DescribeDelegationTokenOptions wanted =
        new DescribeDelegationTokenOptions().owners(List.of(user));
    try {
      return Optional.of(Blocking.await(admin.describeDelegationToken(wanted).delegationTokens()));
    } catch (DelegationTokenDisabledException | UnsupportedVersionException _) {
      // This cluster has no tokens.
      return Optional.of(List.of());
    } catch (UnsupportedByAuthenticationException _) {
      return Optional.empty();
    }
  }

  /**
   * Looks up the HMAC of the token with this ID. Requests identify a token by its HMAC, but that is
   * a secret and must not be a command-line argument.
   */
  private static byte[] hmac(Admin admin, String id) {
    return Blocking.await(admin.describeDelegationToken().delegationTokens()).stream()
        .filter(token -> token.tokenInfo().tokenId().equals(id))
        .findFirst()
        .orElseThrow(
            () -> new AdminException("There is no token %s that this user may see.".formatted(id)))
        .hmac();
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }
}
