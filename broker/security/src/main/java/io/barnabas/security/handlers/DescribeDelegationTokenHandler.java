package io.barnabas.security.handlers;

import io.barnabas.api.audit.Change;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.security.credentials.DelegationTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/**
 * Shows delegation tokens with their HMACs. A client sees the tokens that name it. For others it
 * needs DESCRIBE on the token, or DESCRIBE_TOKENS on the owner.
 *
 * <p>Versions 1 to 3: 2 has compact encoding, 3 the clients that asked for the tokens.
 */
final class DescribeDelegationTokenHandler
    extends DelegationTokenHandler<DescribeDelegationTokenRequestData> {
  private final Supplier<ClusterImage> images;

  DescribeDelegationTokenHandler(Supplier<ClusterImage> images, Optional<DelegationTokens> tokens) {
    super(ApiKeys.DESCRIBE_DELEGATION_TOKEN, 3, tokens);
    this.images = images;
  }

  @Override
  void handleChecked(DescribeDelegationTokenRequestData request, Call call) {
    Predicate<DelegationTokenImage> isWanted = ownerFilter(request);
    String client = call.client().principal().getName();
    Access access = call.access();
    List<DelegationToken> shown = new ArrayList<>();
    images
        .get()
        .security()
        .delegationTokens()
        .forEach((id, token) -> {
          if (isWanted.test(token)
              && (token.users().anyMatch(client::equals) || mayDescribeToken(access, id, token))) {
            shown.add(toKafkaToken(id, token));
          }
        });
    call.respond(new DescribeDelegationTokenResponse(call.version(), 0, Errors.NONE, shown).data());
  }

  /**
   * Returns a filter for the tokens that the request asks for. As in Kafka, a requested owner also
   * matches a token's requester and renewers.
   */
  private static Predicate<DelegationTokenImage> ownerFilter(
      DescribeDelegationTokenRequestData request) {
    if (request.owners() == null) {
      return _ -> true;
    }
    Set<String> users =
        request.owners().stream()
            .filter(owner -> owner.principalType().equals(KafkaPrincipal.USER_TYPE))
            .map(owner -> owner.principalName())
            .collect(Collectors.toSet());
    return token -> token.users().anyMatch(users::contains);
  }

  private static boolean mayDescribeToken(Access access, String id, DelegationTokenImage token) {
    return access.allowsInLoggedListing(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, id)
        || access.allowsInLoggedListing(
            AclOperation.DESCRIBE_TOKENS, ResourceType.USER, user(token.owner()).toString());
  }

  private DelegationToken toKafkaToken(String id, DelegationTokenImage token) {
    return new DelegationToken(
        new TokenInformation(
            id,
            user(token.owner()),
            user(token.requester()),
            token.renewers().stream().map(DescribeDelegationTokenHandler::user).toList(),
            token.issuedMs(),
            token.maxMs(),
            token.expiryMs()),
        tokens().hmac(id));
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  @Override
  ApiMessage refusal(DescribeDelegationTokenRequestData request, Call call, Errors error) {
    return new DescribeDelegationTokenResponseData().setErrorCode(error.code());
  }

  @Override
  Function<ApiMessage, List<Change>> changes(
      DescribeDelegationTokenRequestData request, Client client) {
    return _ -> List.of();
  }
}
