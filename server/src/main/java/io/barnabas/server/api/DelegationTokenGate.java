package io.barnabas.server.api;

import io.barnabas.metadata.CreateDelegationToken;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.server.settings.NodeSettings;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Takes the requests for delegation tokens on the node that has the client's connection. Refuses
 * clients that have not proved their identity, and logs the changes of the others.
 */
final class DelegationTokenGate<Q extends ApiMessage> extends Handler<Q> {
  private final ControlContext context;
  private final DelegationTokenHandler<Q> handler;
  private final ApiHandler<Q> next;
  private final AuditLog audit;

  /**
   * Stands before a handler.
   *
   * @param next the same handler, or one that takes its requests to the active controller
   */
  DelegationTokenGate(
      ControlContext context,
      DelegationTokenHandler<Q> handler,
      ApiHandler<Q> next,
      AuditLog audit) {
    super(handler.api(), handler.oldestVersion(), handler.newestVersion());
    this.context = context;
    this.handler = handler;
    this.next = next;
    this.audit = audit;
  }

  @Override
  public void handle(Q request, Call call) {
    Errors error = check(call.client());
    if (error != Errors.NONE) {
      call.answer(handler.refusal(request, call, error));
      return;
    }
    Function<ApiMessage, List<Change>> changes = handler.changes(request, call.client());
    next.handle(
        request,
        new AnsweringCall(
            call,
            answer -> {
              audit.answered(call.client(), api(), changes.apply(answer));
              call.answer(answer);
            }));
  }

  private Errors check(Client client) {
    if (!hasProvedIdentity(context.atStart(), client)) {
      return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    }
    Errors error = handler.check(client);
    // Below the level of tokens, the active controller may be of a release that knows none.
    return error == Errors.NONE && !CreateDelegationToken.isPossible(context.image())
        ? Errors.UNSUPPORTED_VERSION
        : error;
  }

  /** Whether a client has logged in, or has shown a certificate. */
  static boolean hasProvedIdentity(NodeSettings settings, Client client) {
    return switch (settings.securityProtocol(client.listenerName())) {
      case "PLAINTEXT" -> false;
      case "SSL" -> !client.principal().equals(KafkaPrincipal.ANONYMOUS);
      default -> true;
    };
  }
}
