package io.barnabas.cluster.quorum;

import io.barnabas.api.Handler;
import io.barnabas.control.Controller;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.net.Call;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;

/** Takes a broker that is gone out of the cluster for good. Version 0. */
final class UnregisterBrokerHandler extends Handler<UnregisterBrokerRequestData> {
  private final Controller controller;

  UnregisterBrokerHandler(Controller controller) {
    super(ApiKeys.UNREGISTER_BROKER, 0, 0);
    this.controller = controller;
  }

  @Override
  public void handle(UnregisterBrokerRequestData request, Call call) {
    CompletableFuture<?> _ =
        controller
            .submit(new UnregisterBroker(request.brokerId()))
            .whenComplete(
                (done, failure) -> {
                  ApiError error =
                      failure == null ? ApiError.NONE : ApiError.fromThrowable(failure);
                  call.answer(
                      new UnregisterBrokerResponseData()
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message()));
                });
  }
}
