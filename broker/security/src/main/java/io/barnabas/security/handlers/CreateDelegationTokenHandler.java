package io.barnabas.security.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.audit.Change;
import io.barnabas.control.identity.NewIds;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.security.commands.CreateDelegationToken;
import io.barnabas.security.credentials.DelegationTokens;
import io.barnabas.world.Randomness;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Creates a delegation token. A token for another owner needs CREATE_TOKENS on that user.
 *
 * <p>Versions 1 to 3: 2 has compact encoding, 3 an owner other than the client.
 */
final class CreateDelegationTokenHandler
    extends DelegationTokenHandler<CreateDelegationTokenRequestData> {
  private final MetadataWriter writer;
  private final Randomness randomness;

  CreateDelegationTokenHandler(
      MetadataWriter writer, Randomness randomness, Optional<DelegationTokens> tokens) {
    super(ApiKeys.CREATE_DELEGATION_TOKEN, 3, tokens);
    this.writer = writer;
    this.randomness = randomness;
  }

  @Override
  boolean isAuthorized(CreateDelegationTokenRequestData request, Client client, Access access) {
    KafkaPrincipal owner = owner(request, client);
    return owner.equals(client.principal())
        || access.allows(AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString());
  }

  @Override
  void handleChecked(CreateDelegationTokenRequestData request, Call call) {
    KafkaPrincipal owner = owner(request, call.client());
    if (!isAuthorized(request, call.client(), call.access())) {
      call.respond(refusal(request, call, Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED));
    } else if (!namesOnlyUsers(request, owner)) {
      call.respond(refusal(request, call, Errors.INVALID_PRINCIPAL_TYPE));
    } else {
      create(request, call, owner);
    }
  }

  private static KafkaPrincipal owner(CreateDelegationTokenRequestData request, Client client) {
    String name = request.ownerPrincipalName();
    return name == null || name.isEmpty()
        ? client.principal()
        : new KafkaPrincipal(Objects.requireNonNullElse(request.ownerPrincipalType(), ""), name);
  }

  /**
   * Returns whether the owner and all renewers have the principal type User. Kafka also accepts
   * owners of other types, but their tokens authenticate as the user of the same name, on which the
   * client may have no ACL.
   */
  private static boolean namesOnlyUsers(
      CreateDelegationTokenRequestData request, KafkaPrincipal owner) {
    return owner.getPrincipalType().equals(KafkaPrincipal.USER_TYPE)
        && request.renewers().stream()
            .allMatch(renewer -> renewer.principalType().equals(KafkaPrincipal.USER_TYPE));
  }

  private void create(CreateDelegationTokenRequestData request, Call call, KafkaPrincipal owner) {
    String id = NewIds.generate(randomness).toString();
    Futures.respond(
        call,
        writer.submit(
            new CreateDelegationToken(
                id,
                owner.getName(),
                call.client().principal().getName(),
                request.renewers().stream().map(CreatableRenewers::principalName).toList(),
                tokens().settings().maxPeriodMs(),
                tokens().settings().lifetimeMs(request.maxLifetimeMs()))),
        token ->
            toResponse(request, call, Errors.NONE)
                .setIssueTimestampMs(token.issuedMs())
                .setExpiryTimestampMs(token.expiryMs())
                .setMaxTimestampMs(token.maxMs())
                .setTokenId(id)
                .setHmac(tokens().hmac(id)),
        error -> refusal(request, call, error));
  }

  @Override
  ApiMessage refusal(CreateDelegationTokenRequestData request, Call call, Errors error) {
    return toResponse(request, call, error);
  }

  /** A response with the owner and the requester, and without a token. */
  private static CreateDelegationTokenResponseData toResponse(
      CreateDelegationTokenRequestData request, Call call, Errors error) {
    long time = errorTimestamp(error);
    return CreateDelegationTokenResponse.prepareResponse(
            call.version(),
            0,
            error,
            owner(request, call.client()),
            call.client().principal(),
            time,
            time,
            time,
            "",
            ByteBuffer.allocate(0))
        .data();
  }

  @Override
  Function<ApiMessage, List<Change>> changes(
      CreateDelegationTokenRequestData request, Client client) {
    return message -> {
      CreateDelegationTokenResponseData response = (CreateDelegationTokenResponseData) message;
      return List.of(
          new Change(
              Change.Deed.CREATE,
              ("delegation token " + response.tokenId()).strip(),
              " for " + owner(request, client),
              Errors.forCode(response.errorCode())));
    };
  }
}
