package io.barnabas.api.forwarding;

import io.barnabas.api.Handler;
import io.barnabas.control.Controller;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.reports.tags.TaggedField;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes client requests that other nodes forward in an Envelope (version 0), while this node is
 * the active controller. Otherwise it changes nothing and returns NOT_CONTROLLER. The response
 * carries the version of the metadata image from which it was built.
 *
 * <p>One connection carries the requests of many clients, so a bad request never closes it. The
 * handler trusts the principal in the Envelope, so it must only be served on inter-node listeners.
 */
public final class EnvelopeHandler extends Handler<EnvelopeRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(EnvelopeHandler.class);

  private final Controller controller;
  private final Admission admission;
  private final Function<EnclosedRequest, Optional<ApiHandler<?>>> handlers;

  /**
   * Creates a handler for the forwarded requests for which {@code handlers} returns a handler.
   *
   * @param admission authorizes the original clients
   */
  public EnvelopeHandler(
      Controller controller,
      Admission admission,
      Function<EnclosedRequest, Optional<ApiHandler<?>>> handlers) {
    super(ApiKeys.ENVELOPE, 0, 0);
    this.controller = controller;
    this.admission = admission;
    this.handlers = handlers;
  }

  @Override
  public void handle(EnvelopeRequestData envelope, Call call) {
    EnclosedRequest request;
    Client client;
    try {
      client = client(envelope, call.client());
      request = EnclosedRequest.read(envelope.requestData());
    } catch (SerializationException e) {
      refuse(call, Errors.PRINCIPAL_DESERIALIZATION_FAILURE);
      return;
    } catch (RuntimeException | UnknownHostException e) {
      LOG.warn("{} sent an envelope that cannot be read: {}", call.client().remoteAddress(), e);
      refuse(call, Errors.INVALID_REQUEST);
      return;
    }
    ApiHandler<?> handler = handlers.apply(request).orElse(null);
    if (handler == null) {
      refuse(call, Errors.INVALID_REQUEST);
    } else if (request.version() < handler.oldestVersion()
        || request.version() > handler.newestVersion()) {
      refuse(call, Errors.UNSUPPORTED_VERSION);
    } else {
      SecurityImage acls = controller.image().security();
      Errors error = admission.admit(client, request, ClientActivity.NONE);
      if (error == Errors.NONE) {
        executeEnclosedRequest(handler, request, client, acls, call);
      } else {
        respond(request, EnvelopeResponses.refusal(request, error), acls, call);
      }
    }
  }

  /**
   * Reconstructs the original client from the principal and the address in the Envelope. The client
   * does not inherit the listener at which the Envelope has arrived.
   */
  private static Client client(EnvelopeRequestData envelope, Client node)
      throws UnknownHostException {
    KafkaPrincipal principal = Principals.read(envelope.requestPrincipal());
    if (node.principal().tokenAuthenticated()) {
      // Nodes never use delegation tokens, so an Envelope must not hide that its sender did.
      principal.tokenAuthenticated(true);
    }
    Client client =
        new Client(
                node.connectionId(),
                ControllerEndpoints.CONTROLLER_LISTENER,
                node.localAddress(),
                Principals.readAddress(envelope.clientHostAddress()),
                principal)
            .atController();
    Optional<byte[]> built = TaggedField.BUILT_PRINCIPAL.find(envelope);
    return built.isPresent()
        ? client.withPrincipal(
            new BuiltPrincipal(principal, Optional.empty(), Bytes.wrap(built.get())))
        : client;
  }

  private static void refuse(Call call, Errors error) {
    call.respond(new EnvelopeResponseData().setErrorCode(error.code()));
  }

  private void executeEnclosedRequest(
      ApiHandler<?> handler,
      EnclosedRequest request,
      Client client,
      SecurityImage acls,
      Call call) {
    CompletableFuture<ApiMessage> _ =
        Forwarder.executeLocally(
                handler, request, client, admission.accessFor(client, request, ClientActivity.NONE))
            .whenComplete((response, failure) -> {
              if (response == null) {
                LOG.error("A defect: {} could not be answered", request.api(), failure);
                refuse(call, Errors.UNKNOWN_SERVER_ERROR);
              } else {
                respond(request, response, acls, call);
              }
            });
  }

  /**
   * Sends the response in an Envelope. An authorization failure is sent only after the quorum has
   * confirmed that the ACLs were current, because this node may have been deposed, or may not have
   * applied the previous leader's entries yet.
   *
   * @param acls the ACLs with which the request was checked
   */
  private void respond(
      EnclosedRequest request, ApiMessage response, SecurityImage acls, Call call) {
    try {
      Set<Errors> errors = EnvelopeResponses.errors(response, request.api(), request.version());
      if (errors.contains(Errors.NOT_CONTROLLER)) {
        refuse(call, Errors.NOT_CONTROLLER);
        return;
      }
      EnvelopeResponseData enclosed =
          EnvelopeResponses.wrapInEnvelope(request, response, controller.image().version());
      if (errors.isEmpty() || !errors.stream().allMatch(EnvelopeHandler::isAuthorizationError)) {
        call.respond(enclosed);
      } else if (controller.isActive()) {
        respondIfAclsAreCurrent(enclosed, acls, call);
      } else {
        refuse(call, Errors.NOT_CONTROLLER);
      }
    } catch (RuntimeException e) {
      LOG.error("A defect: the response to {} could not be enclosed", request.api(), e);
      refuse(call, Errors.UNKNOWN_SERVER_ERROR);
    }
  }

  private static boolean isAuthorizationError(Errors error) {
    return error.exception() instanceof AuthorizationException;
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged parts of images are the same object.
  private void respondIfAclsAreCurrent(
      EnvelopeResponseData refusal, SecurityImage acls, Call call) {
    CompletableFuture<Void> _ =
        controller
            .readBarrier()
            .whenComplete((_, failure) -> {
              if (failure == null && controller.image().security().acls() == acls.acls()) {
                call.respond(refusal);
              } else {
                refuse(call, Errors.NOT_CONTROLLER);
              }
            });
  }
}
