package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.audit.Change;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.security.credentials.DelegationTokens;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The base of the handlers for delegation tokens. It also gets requests that other nodes forward,
 * so it does not know the client's listener. {@link DelegationTokenInterceptor} checks that.
 */
abstract class DelegationTokenHandler<Q extends ApiMessage> extends Handler<Q> {
  private static final long NO_TIME = -1;

  /** No token has this id. The controller refuses it after it has confirmed that it still leads. */
  private static final String NO_ID = "";

  private final Optional<DelegationTokens> tokens;

  /**
   * Serves versions from 1 on.
   *
   * @param tokens empty on a node without the secret key
   */
  DelegationTokenHandler(ApiKeys api, int newestVersion, Optional<DelegationTokens> tokens) {
    super(api, 1, newestVersion);
    this.tokens = tokens;
  }

  @Override
  public final void handle(Q request, Call call) {
    Errors error = check(call.client());
    if (error == Errors.NONE) {
      carryOut(request, call);
    } else {
      call.respond(refusal(request, call, error));
    }
  }

  /** The error for all requests of a client; NONE if it may ask. */
  final Errors check(Client client) {
    if (client.principal().tokenAuthenticated()) {
      // Otherwise the holder of a token could get new ones for ever.
      return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    }
    return tokens.isPresent() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
  }

  /** For requests that have passed {@link #check}. */
  final DelegationTokens tokens() {
    return tokens.orElseThrow();
  }

  /** Whether the request names a token by bytes that cannot be an HMAC. */
  boolean namesNoToken(Q request) {
    return false;
  }

  /**
   * Finds the token with an HMAC on the caller's thread, and submits a command for it.
   *
   * @param command gets the token's id
   */
  final CompletableFuture<Long> alter(
      Controller controller,
      MetadataWriter writer,
      byte[] hmac,
      Function<String, Command<Long>> command) {
    // Only the active controller knows all tokens. NOT_CONTROLLER sends the request on to it.
    boolean isActive = controller.isActive();
    Optional<String> id = tokens().find(controller.image(), hmac);
    return id.isPresent() || isActive
        ? writer.submit(command.apply(id.orElse(NO_ID)))
        : CompletableFuture.failedFuture(Errors.NOT_CONTROLLER.exception());
  }

  /** Responds to a request that has passed {@link #check}. */
  abstract void carryOut(Q request, Call call);

  abstract ApiMessage refusal(Q request, Call call, Errors error);

  /**
   * Gives the audit's changes for a response. Called before the request is carried out, because its
   * token may be gone afterwards.
   */
  abstract Function<ApiMessage, List<Change>> changes(Q request, Client client);

  /** The time in a response with an error. Kafka's brokers give -1, and its controllers 0. */
  static long time(Errors error) {
    return switch (error) {
      case DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
          DELEGATION_TOKEN_AUTHORIZATION_FAILED,
          INVALID_PRINCIPAL_TYPE ->
          NO_TIME;
      default -> 0;
    };
  }
}
