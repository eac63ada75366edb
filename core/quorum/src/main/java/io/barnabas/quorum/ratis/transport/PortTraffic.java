package io.barnabas.quorum.ratis.transport;

import io.barnabas.world.Counters;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;

/**
 * Counts the messages at the quorum's port: {@code quorum-requests} and {@code
 * quorum-request-bytes} come in, {@code quorum-answers} and {@code quorum-answer-bytes} go out.
 * Ratis lets no other code see the connections that it opens. Safe for use by any thread.
 */
public final class PortTraffic extends ServerStreamTracer {
  private final LongAdder requests;
  private final LongAdder requestBytes;
  private final LongAdder responses;
  private final LongAdder responseBytes;

  public PortTraffic(Counters counters) {
    requests = counters.count("quorum-requests");
    requestBytes = counters.count("quorum-request-bytes");
    responses = counters.count("quorum-answers");
    responseBytes = counters.count("quorum-answer-bytes");
  }

  /** Extends a gRPC server's setup so that the messages and bytes of all its calls are counted. */
  public GrpcServices.Customizer withTrafficCounters(GrpcServices.Customizer services) {
    Factory forAllCalls =
        new Factory() {
          @Override
          public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return PortTraffic.this;
          }
        };
    return (builder, types) ->
        services.customize(builder, types).addStreamTracerFactory(forAllCalls);
  }

  @Override
  public void inboundMessage(int number) {
    requests.increment();
  }

  @Override
  public void inboundWireSize(long bytes) {
    requestBytes.add(bytes);
  }

  @Override
  public void outboundMessage(int number) {
    responses.increment();
  }

  @Override
  public void outboundWireSize(long bytes) {
    responseBytes.add(bytes);
  }
}
