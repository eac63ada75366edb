package io.barnabas.security.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.audit.Change;
import io.barnabas.control.Controller;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.security.commands.RenewDelegationToken;
import io.barnabas.security.credentials.DelegationTokens;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles RenewDelegationToken, which extends a token's expiry time.
 *
 * <p>Versions 1 and 2: 2 has compact encoding.
 */
final class RenewDelegationTokenHandler
    extends DelegationTokenHandler<RenewDelegationTokenRequestData> {
  private final Controller controller;
  private final MetadataWriter writer;

  RenewDelegationTokenHandler(
      Controller controller, MetadataWriter writer, Optional<DelegationTokens> tokens) {
    super(ApiKeys.RENEW_DELEGATION_TOKEN, 2, tokens);
    this.controller = controller;
    this.writer = writer;
  }

  @Override
  boolean hasMalformedHmac(RenewDelegationTokenRequestData request) {
    return request.hmac().length != DelegationTokens.HMAC_BYTES;
  }

  @Override
  void handleChecked(RenewDelegationTokenRequestData request, Call call) {
    String user = call.client().principal().getName();
    long periodMs = tokens().settings().periodMs(request.renewPeriodMs());
    Futures.respond(
        call,
        submitForToken(
            controller, writer, request.hmac(), id -> new RenewDelegationToken(id, user, periodMs)),
        expiryMs -> new RenewDelegationTokenResponseData().setExpiryTimestampMs(expiryMs),
        error -> refusal(request, call, error));
  }

  @Override
  ApiMessage refusal(RenewDelegationTokenRequestData request, Call call, Errors error) {
    return new RenewDelegationTokenResponseData()
        .setErrorCode(error.code())
        .setExpiryTimestampMs(errorTimestamp(error));
  }

  @Override
  Function<ApiMessage, List<Change>> changes(
      RenewDelegationTokenRequestData request, Client client) {
    String token = tokens().name(controller.image(), request.hmac());
    return message -> {
      RenewDelegationTokenResponseData response = (RenewDelegationTokenResponseData) message;
      Errors error = Errors.forCode(response.errorCode());
      String end =
          error == Errors.NONE
              ? " until " + Instant.ofEpochMilli(response.expiryTimestampMs())
              : "";
      return List.of(new Change(Change.Deed.RENEW, token, end, error));
    };
  }
}
