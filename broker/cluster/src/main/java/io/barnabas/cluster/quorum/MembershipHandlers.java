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
   * A broker joins the cluster. Version 1 has migrating brokers, of which there are none any more;
   * 2 has log directories; 3 has the previous epoch, if the broker stopped cleanly; 4 allows
   * features to begin at level 0.
   */
  static Handler<BrokerRegistrationRequestData> registerBroker(MembershipRequests members) {
    return Handler.of(ApiKeys.BROKER_REGISTRATION, 0, 4, (request, _) -> members.register(request));
  }

  /**
   * A broker reports its state. Version 1 has failed log directories; 2 has cordoned ones, which
   * take no new partitions.
   */
  static Handler<BrokerHeartbeatRequestData> heartbeat(MembershipRequests members) {
    return Handler.of(
        ApiKeys.BROKER_HEARTBEAT,
        0,
        2,
        (request, call) ->
            members.heartbeat(request, OptionalLong.of(call.client().connectionId())));
  }

  /** A controller makes itself known to the active one. */
  static Handler<ControllerRegistrationRequestData> registerController(MembershipRequests members) {
    return Handler.of(
        ApiKeys.CONTROLLER_REGISTRATION, 0, 0, (request, _) -> members.registerController(request));
  }

  /** Takes a broker that is gone out of the cluster for good. */
  static Handler<UnregisterBrokerRequestData> unregisterBroker(Controller controller) {
    return Handler.of(
        ApiKeys.UNREGISTER_BROKER,
        0,
        0,
        (request, _) ->
            outcome(controller, new UnregisterBroker(request.brokerId()))
                .thenApply(error ->
                    new UnregisterBrokerResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())));
  }

  /** Removes the registration of a controller that is gone (KIP-1312). */
  static Handler<UnregisterControllerRequestData> unregisterController(Controller controller) {
    return Handler.of(
        ApiKeys.UNREGISTER_CONTROLLER,
        0,
        0,
        (request, _) ->
            outcome(controller, new UnregisterController(request.controllerId()))
                .thenApply(error ->
                    new UnregisterControllerResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())));
  }

  private static CompletableFuture<ApiError> outcome(Controller controller, Command<?> command) {
    return controller
        .submit(command)
        .handle((_, failure) -> failure == null ? ApiError.NONE : ApiError.fromThrowable(failure));
  }
}
