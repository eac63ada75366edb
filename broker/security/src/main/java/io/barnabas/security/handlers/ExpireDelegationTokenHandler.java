package io.barnabas.security.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.audit.Change;
import io.barnabas.control.Controller;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.security.acl.AclAdmission;
import io.barnabas.security.commands.ExpireDelegationToken;
import io.barnabas.security.credentials.DelegationTokens;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Ends a delegation token, at once or after a period. An operator needs ALTER on the cluster and
 * {@link ExpireDelegationToken#OPERATOR_CLIENT_ID}.
 *
 * <p>Versions 1 and 2: 2 has compact encoding.
 */
final class ExpireDelegationTokenHandler
    extends DelegationTokenHandler<ExpireDelegationTokenRequestData> {
  private final Controller controller;
  private final MetadataWriter writer;

  ExpireDelegationTokenHandler(
      Controller controller, MetadataWriter writer, Optional<DelegationTokens> tokens) {
    super(ApiKeys.EXPIRE_DELEGATION_TOKEN, 2, tokens);
    this.controller = controller;
    this.writer = writer;
  }

  @Override
  boolean hasMalformedHmac(ExpireDelegationTokenRequestData request) {
    return request.hmac().length != DelegationTokens.HMAC_BYTES;
  }

  /** Whether the client says that it is the command line or the console. That grants nothing. */
  static boolean isOperatorTool(Call call) {
    return call.clientId().equals(ExpireDelegationToken.OPERATOR_CLIENT_ID)
        || AclAdmission.isOwnTool(call.clientId());
  }

  @Override
  void handleChecked(ExpireDelegationTokenRequestData request, Call call) {
    String user = call.client().principal().getName();
    boolean isOperator = isOperatorTool(call) && call.access().allowsOnCluster(AclOperation.ALTER);
    long periodMs = request.expiryTimePeriodMs();
    Futures.respond(
        call,
        submitForToken(
            controller,
            writer,
            request.hmac(),
            id -> new ExpireDelegationToken(id, user, isOperator, periodMs)),
        expiryMs -> new ExpireDelegationTokenResponseData().setExpiryTimestampMs(expiryMs),
        error -> refusal(request, call, error));
  }

  @Override
  ApiMessage refusal(ExpireDelegationTokenRequestData request, Call call, Errors error) {
    return new ExpireDelegationTokenResponseData()
        .setErrorCode(error.code())
        .setExpiryTimestampMs(errorTimestamp(error));
  }

  @Override
  Function<ApiMessage, List<Change>> changes(
      ExpireDelegationTokenRequestData request, Client client) {
    String token = tokens().name(controller.image(), request.hmac());
    return message -> {
      ExpireDelegationTokenResponseData response = (ExpireDelegationTokenResponseData) message;
      Errors error = Errors.forCode(response.errorCode());
      String end =
          error == Errors.NONE ? " to " + Instant.ofEpochMilli(response.expiryTimestampMs()) : "";
      return List.of(new Change(Change.Deed.EXPIRE, token, end, error));
    };
  }
}
