package io.barnabas.cluster.quorum;

import io.barnabas.api.Handler;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.metadata.cluster.UnregisterController;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;

/** The APIs by which nodes join and leave the cluster. The active controller decides them all. */
final class MembershipHandlers {
  private MembershipHandlers() {}

  /**
   * Returns the handler of BrokerRegistration, by which a broker joins the cluster. Version 1 has a
   * flag for ZooKeeper migration, which no longer exists; 2 has log directories; 3 has the previous
   * epoch, if the broker stopped cleanly; 4 allows features to begin at level 0.
   */
  static Handler<BrokerRegistrationRequestData> registerBroker(MembershipRequests members) {
    return Handler.of(ApiKeys.BROKER_REGISTRATION, 0, 4, (request, _) -> members.register(request));
  }

  /**
   * Returns the handler of BrokerHeartbeat, by which a broker reports its state. Version 1 has
   * failed log directories; 2 has cordoned ones.
   */
  static Handler<BrokerHeartbeatRequestData> heartbeat(MembershipRequests members) {
    return Handler.of(
        ApiKeys.BROKER_HEARTBEAT,
        0,
        2,
        (request, call) ->
            members.heartbeat(request, OptionalLong.of(call.client().connectionId())));
  }

  /**
   * Returns the handler of ControllerRegistration, by which a controller registers with the active
   * controller.
   */
  static Handler<ControllerRegistrationRequestData> registerController(MembershipRequests members) {
    return Handler.of(
        ApiKeys.CONTROLLER_REGISTRATION, 0, 0, (request, _) -> members.registerController(request));
  }

  /**
   * Returns the handler of UnregisterBroker, which permanently removes the registration of a
   * stopped broker.
   */
  static Handler<UnregisterBrokerRequestData> unregisterBroker(Controller controller) {
    return Handler.of(
        ApiKeys.UNREGISTER_BROKER,
        0,
        0,
        (request, _) ->
            submitAndGetError(controller, new UnregisterBroker(request.brokerId()))
                .thenApply(error ->
                    new UnregisterBrokerResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())));
  }

  /**
   * Returns the handler of UnregisterController, which removes the registration of a stopped
   * controller (KIP-1312).
   */
  static Handler<UnregisterControllerRequestData> unregisterController(Controller controller) {
    return Handler.of(
        ApiKeys.UNREGISTER_CONTROLLER,
        0,
        0,
        (request, _) ->
            submitAndGetError(controller, new UnregisterController(request.controllerId()))
                .thenApply(error ->
                    new UnregisterControllerResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())));
  }

  private static CompletableFuture<ApiError> submitAndGetError(
      Controller controller, Command<?> command) {
    return controller
        .submit(command)
        .handle((_, failure) -> failure == null ? ApiError.NONE : ApiError.fromThrowable(failure));
  }
}
