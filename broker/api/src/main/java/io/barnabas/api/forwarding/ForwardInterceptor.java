package io.barnabas.api.forwarding;

import io.barnabas.api.Handler;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.server.EnclosedRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the requests of one API to the active controller, where the wrapped handler carries them
 * out.
 */
public final class ForwardInterceptor<Q extends ApiMessage> extends Handler<Q> {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardInterceptor.class);

  private final Forwarder forwarder;
  private final ApiHandler<Q> handler;

  public ForwardInterceptor(Forwarder forwarder, ApiHandler<Q> handler) {
    super(handler);
    this.forwarder = forwarder;
    this.handler = handler;
  }

  @Override
  public void handle(Q request, Call call) {
    EnclosedRequest enclosed =
        new EnclosedRequest(api(), call.version(), call.correlationId(), call.clientId(), request);
    CompletableFuture<ApiMessage> _ =
        forwarder
            .forward(handler, enclosed, call.client())
            .whenComplete((response, failure) -> {
              if (response != null) {
                call.respond(response);
              } else {
                LOG.error("A defect: {} could not be answered", api(), failure);
                call.close("The response could not be built");
              }
            });
  }
}
