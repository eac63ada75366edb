package io.barnabas.cluster.quorum;

import io.barnabas.api.Handler;
import io.barnabas.control.Controller;
import io.barnabas.metadata.cluster.UnregisterController;
import io.barnabas.net.Call;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;

/** Removes the registration of a controller that is gone (KIP-1312). Version 0. */
final class UnregisterControllerHandler extends Handler<UnregisterControllerRequestData> {
  private final Controller controller;

  UnregisterControllerHandler(Controller controller) {
    super(ApiKeys.UNREGISTER_CONTROLLER, 0, 0);
    this.controller = controller;
  }

  @Override
  public void handle(UnregisterControllerRequestData request, Call call) {
    CompletableFuture<?> _ =
        controller
            .submit(new UnregisterController(request.controllerId()))
            .whenComplete(
                (done, failure) -> {
                  ApiError error =
                      failure == null ? ApiError.NONE : ApiError.fromThrowable(failure);
                  call.answer(
                      new UnregisterControllerResponseData()
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message()));
                });
  }
}
