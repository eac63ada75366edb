package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.Change;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.security.commands.CreateDelegationToken;
import io.barnabas.settings.NodeSettings;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Handles delegation token requests first, on the node to which the client is connected. It refuses
 * clients that have not authenticated, and writes refusals and changes to the audit log.
 */
final class DelegationTokenInterceptor<Q extends ApiMessage> extends Handler<Q> {
  private final Supplier<ClusterImage> images;
  private final NodeSettings settings;
  private final DelegationTokenHandler<Q> handler;
  private final ApiHandler<Q> next;
  private final AuditLog audit;

  /**
   * Creates the interceptor for one token API.
   *
   * @param next the handler itself, or one that forwards its requests to the active controller
   */
  DelegationTokenInterceptor(
      Supplier<ClusterImage> images,
      NodeSettings settings,
      DelegationTokenHandler<Q> handler,
      ApiHandler<Q> next,
      AuditLog audit) {
    super(handler);
    this.images = images;
    this.settings = settings;
    this.handler = handler;
    this.next = next;
    this.audit = audit;
  }

  @Override
  public void handle(Q request, Call call) {
    Errors error = check(request, call.client());
    if (error != Errors.NONE) {
      // These errors are not audited: a cluster without tokens returns them to every client,
      // including 'barnabas users delete'.
      if (error != Errors.DELEGATION_TOKEN_AUTH_DISABLED && error != Errors.UNSUPPORTED_VERSION) {
        audit.refusedTokenRequest(call.client(), api(), error);
      }
      call.respond(handler.refusal(request, call, error));
      return;
    }
    Function<ApiMessage, List<Change>> changes = handler.changes(request, call.client());
    Call audited =
        new InterceptedCall(
            call,
            response -> {
              audit.logChanges(call.client(), api(), changes.apply(response));
              call.respond(response);
            });
    if (handler.isAuthorized(request, call.client(), call.access().atClientListener())) {
      next.handle(request, audited);
    } else {
      audited.respond(handler.refusal(request, call, Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED));
    }
  }

  private Errors check(Q request, Client client) {
    if (!hasProvedIdentity(settings, client)) {
      return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    }
    Errors error = handler.check(client);
    if (error != Errors.NONE) {
      return error;
    }
    if (!CreateDelegationToken.isSupportedByCluster(images.get())) {
      // Below the level of tokens, the active controller may be of a release that knows none.
      return Errors.UNSUPPORTED_VERSION;
    }
    return handler.hasMalformedHmac(request) ? Errors.DELEGATION_TOKEN_NOT_FOUND : Errors.NONE;
  }

  /** Whether a client has authenticated, or has shown a certificate. */
  static boolean hasProvedIdentity(NodeSettings settings, Client client) {
    return switch (settings.securityProtocol(client.listenerName())) {
      case "PLAINTEXT" -> false;
      case "SSL" -> !client.principal().equals(KafkaPrincipal.ANONYMOUS);
      default -> true;
    };
  }
}
