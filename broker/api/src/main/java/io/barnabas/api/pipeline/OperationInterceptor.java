package io.barnabas.api.pipeline;

import io.barnabas.api.Handler;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Dispatches a request whose tagged fields carry a Barnabas operation to that operation's handler
 * chain, and any other request to the API's usual handler.
 */
final class OperationInterceptor<Q extends ApiMessage> extends Handler<Q> {
  private final Function<Q, Optional<ApiHandler<?>>> chains;
  private final ApiHandler<Q> next;

  OperationInterceptor(Function<Q, Optional<ApiHandler<?>>> chains, ApiHandler<Q> next) {
    super(next);
    this.chains = chains;
    this.next = next;
  }

  @Override
  @SuppressWarnings("unchecked") // An operation's handler serves the API of its carrier.
  public void handle(Q request, Call call) {
    chains.apply(request).map(chain -> (ApiHandler<Q>) chain).orElse(next).handle(request, call);
  }
}
