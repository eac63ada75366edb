package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.audit.Change;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.net.Access;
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
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The base of the handlers for delegation tokens. It also gets requests that other nodes forward,
 * so it does not know the client's listener. {@link DelegationTokenInterceptor} checks that.
 */
abstract class DelegationTokenHandler<Q extends ApiMessage> extends Handler<Q> {
  private static final long NO_TIME = -1;

  /**
   * The token ID that is submitted when no token has the HMAC. The controller then refuses the
   * command, but only after confirming that it is still active.
   */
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
      handleChecked(request, call);
    } else {
      call.respond(refusal(request, call, error));
    }
  }

  /**
   * Returns the error for any token request of this client: it has authenticated with a token, or
   * tokens are disabled. Returns NONE otherwise.
   */
  final Errors check(Client client) {
    if (client.principal().tokenAuthenticated()) {
      // Otherwise the holder of a token could get new ones for ever.
      return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    }
    if (!client.principal().getPrincipalType().equals(KafkaPrincipal.USER_TYPE)) {
      // Tokens know their owners by name, and a principal builder may give another type the same
      // name.
      return Errors.INVALID_PRINCIPAL_TYPE;
    }
    return tokens.isPresent() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
  }

  /**
   * Returns the node's token settings and HMACs. May be called only for requests that have passed
   * {@link #check}.
   */
  final DelegationTokens tokens() {
    return tokens.orElseThrow();
  }

  /** Returns whether these permissions suffice for the request, whichever tokens exist. */
  boolean isAuthorized(Q request, Client client, Access access) {
    return true;
  }

  /** Whether the request names a token by bytes that cannot be an HMAC. */
  boolean hasMalformedHmac(Q request) {
    return false;
  }

  /**
   * Finds the token with an HMAC on the caller's thread, and submits a command for it.
   *
   * @param command gets the token's id
   */
  final CompletableFuture<Long> submitForToken(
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
  abstract void handleChecked(Q request, Call call);

  abstract ApiMessage refusal(Q request, Call call, Errors error);

  /**
   * Returns a function that turns the response into entries for the audit log. It is called before
   * the request is executed, because the token may be gone afterwards.
   */
  abstract Function<ApiMessage, List<Change>> changes(Q request, Client client);

  /**
   * Returns the value for the timestamp fields of an error response: -1 for errors that Kafka's
   * brokers raise, and 0 for those of its controllers.
   */
  static long errorTimestamp(Errors error) {
    return switch (error) {
      case DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
          DELEGATION_TOKEN_AUTHORIZATION_FAILED,
          INVALID_PRINCIPAL_TYPE ->
          NO_TIME;
      default -> 0;
    };
  }
}
