package io.barnabas.quorum.ratis.rpc;

import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisSettings;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.transport.CheckedTransport;
import io.barnabas.quorum.ratis.transport.RaftRequestAdmission;
import io.barnabas.quorum.ratis.transport.Recipient;
import io.barnabas.quorum.ratis.transport.RecipientCheck;
import io.barnabas.quorum.ratis.transport.ReconnectingChannel;
import io.barnabas.quorum.ratis.transport.TermCheck;
import io.barnabas.world.Clock;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NegotiationType;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/**
 * Sends and serves the gRPC membership requests between nodes, on the port that also carries Raft.
 * Of Ratis's own services only the server-to-server protocol is exposed, so no remote caller can
 * use Ratis's admin service to create groups or change members.
 */
public final class MembershipRpc implements Closeable {
  private static final String SERVICE = "io.barnabas.quorum.Lobby";
  private static final String RAFT_SERVICE = "ratis.grpc.RaftServerProtocolService";
  private static final int MAX_MESSAGE_BYTES = 4 << 20;

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private static final MethodDescriptor<byte[], byte[]> ASK =
      MethodDescriptor.<byte[], byte[]>newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Ask"))
          .build();

  /**
   * The gRPC method that requests from the leader the index up to which a reader must have applied
   * entries.
   */
  private static final MethodDescriptor<byte[], byte[]> READ_INDEX =
      MethodDescriptor.<byte[], byte[]>newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "ReadIndex"))
          .build();

  /**
   * The gRPC method whose call stays open until one of the two nodes ends it, which reveals the end
   * of a leader's process. Its only message confirms that the call is open.
   */
  private static final MethodDescriptor<byte[], byte[]> WATCH =
      MethodDescriptor.<byte[], byte[]>newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Watch"))
          .build();

  /**
   * The maximum number of open watch calls at a node, which is more than there are voters. A
   * rejected node falls back on Raft's election timeout.
   */
  private static final int MAX_WATCHERS = 64;

  private final Clock clock;
  private final RatisOptions options;
  private final VoterAddresses addresses;
  private final Map<String, ReconnectingChannel> channels = new HashMap<>();
  private boolean closed;

  /**
   * A node's handlers for incoming membership requests.
   *
   * @param requests executes a request and returns the response; may block
   * @param readIndexes gives the index up to which a reader must have applied entries
   */
  public record Responses(
      Function<MembershipQuery, Response> requests,
      Function<MembershipQuery, CompletableFuture<Long>> readIndexes) {}

  public MembershipRpc(Clock clock, RatisOptions options) {
    this.clock = clock;
    this.options = options;
    addresses = new VoterAddresses(options);
  }

  public VoterAddresses addresses() {
    return addresses;
  }

  /**
   * Returns the gRPC server setup that serves membership requests and Raft's server-to-server
   * protocol, and rejects all other services.
   *
   * @param gate admits Raft's requests only while the group runs, because Ratis would otherwise
   *     throw on them
   */
  public static GrpcServices.Customizer service(
      Recipient self, Responses responses, RaftRequestAdmission gate) {
    return (NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) ->
        builder.addService(definition(responses)).intercept(new OnlyServers(self, gate));
  }

  private static ServerServiceDefinition definition(Responses responses) {
    return ServerServiceDefinition.builder(SERVICE)
        .addMethod(
            ASK,
            ServerCalls.asyncUnaryCall(
                (request, observer) -> respond(request, observer, responses.requests())))
        .addMethod(
            READ_INDEX,
            ServerCalls.asyncUnaryCall((request, observer) ->
                respondToReadIndex(request, observer, responses.readIndexes())))
        .addMethod(WATCH, ServerCalls.asyncServerStreamingCall(new Watchers()))
        .build();
  }

  /** Keeps calls open until the server or the caller's connection ends. */
  private static final class Watchers implements ServerCalls.ServerStreamingMethod<byte[], byte[]> {
    private final AtomicInteger count = new AtomicInteger();

    @Override
    public void invoke(byte[] request, StreamObserver<byte[]> observer) {
      if (count.incrementAndGet() > MAX_WATCHERS) {
        count.decrementAndGet();
        observer.onError(
            Status.RESOURCE_EXHAUSTED.withDescription("Too many watch").asRuntimeException());
        return;
      }
      ((ServerCallStreamObserver<byte[]>) observer).setOnCancelHandler(count::decrementAndGet);
      observer.onNext(new byte[0]);
    }
  }

  private static void respond(
      byte[] request,
      StreamObserver<byte[]> observer,
      Function<MembershipQuery, Response> responses) {
    byte[] response;
    try {
      response = MembershipMessage.encode(responses.apply(MembershipMessage.decodeQuery(request)));
    } catch (IOException | RuntimeException e) {
      observer.onError(Status.INVALID_ARGUMENT.withDescription(e.toString()).asRuntimeException());
      return;
    }
    observer.onNext(response);
    observer.onCompleted();
  }

  private static void respondToReadIndex(
      byte[] request,
      StreamObserver<byte[]> observer,
      Function<MembershipQuery, CompletableFuture<Long>> readIndexes) {
    CompletableFuture<Long> found;
    try {
      found = readIndexes.apply(MembershipMessage.decodeQuery(request));
    } catch (IOException | RuntimeException e) {
      found = CompletableFuture.failedFuture(e);
    }
    var _ =
        found.whenComplete((index, failure) -> {
          if (failure == null) {
            observer.onNext(ByteBuffer.allocate(Long.BYTES).putLong(index).array());
            observer.onCompleted();
          } else {
            observer.onError(
                Status.UNAVAILABLE
                    .withDescription(JavaUtils.unwrapCompletionException(failure).getMessage())
                    .asRuntimeException());
          }
        });
  }

  private record OnlyServers(Recipient self, RaftRequestAdmission gate)
      implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      String service = call.getMethodDescriptor().getServiceName();
      if (SERVICE.equals(service)) {
        return next.startCall(call, headers);
      }
      if (RAFT_SERVICE.equals(service) && gate.isOpen()) {
        return new RecipientCheck<>(
            self, gate, call, TermCheck.startCall(self, call, headers, next));
      }
      Status refusal =
          RAFT_SERVICE.equals(service)
              ? Status.UNAVAILABLE.withDescription("Not running yet")
              : Status.PERMISSION_DENIED.withDescription("Not offered here");
      call.close(refusal, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  /**
   * Sends a membership request to the node at the given address. The future fails with an {@link
   * IOException} if the node does not respond in time.
   */
  public CompletableFuture<Response> sendRequest(
      String host, int port, MembershipQuery query, long timeoutMs) {
    return sendRequest(ASK, host, port, query, timeoutMs, MembershipMessage::decodeResponse);
  }

  /**
   * Asks a leader for the index up to which a reader must have applied entries. Fails with an
   * {@link IOException} if the node does not lead, or does not respond in time.
   *
   * @param query says which cluster the reader belongs to
   */
  public CompletableFuture<Long> readIndex(
      String host, int port, MembershipQuery query, long timeoutMs) {
    return sendRequest(
        READ_INDEX, host, port, query, timeoutMs, bytes -> ByteBuffer.wrap(bytes).getLong());
  }

  private interface Decoder<A> {
    A decode(byte[] response) throws IOException;
  }

  private <A> CompletableFuture<A> sendRequest(
      MethodDescriptor<byte[], byte[]> method,
      String host,
      int port,
      MembershipQuery query,
      long timeoutMs,
      Decoder<A> decoder) {
    CompletableFuture<A> response = new CompletableFuture<>();
    try {
      ClientCalls.asyncUnaryCall(
          channel(host, port)
              .newCall(
                  method, CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)),
          MembershipMessage.encode(query),
          new ResponseObserver<>(response, decoder));
    } catch (IOException | RuntimeException e) {
      response.completeExceptionally(new IOException("Not asked: " + e.getMessage(), e));
    }
    return response;
  }

  /** Whether a request failed because no process listens at the address. */
  public static boolean isRefusedConnection(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  /** Whether a request failed because there was no response in time. */
  public static boolean isTimeout(Throwable failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /** Whether a request failed because the node's release does not know it. */
  public static boolean isUnknownCall(Throwable failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED;
  }

  /**
   * A gRPC call that stays open, so that the end of the other node's process is detected at once.
   */
  public interface Watch {
    /**
     * Returns whether the other node has confirmed the watch call, and neither side has ended it.
     */
    boolean isOpen();

    /** Cancels the watch call without notifying its end callback. */
    void cancel();
  }

  /** The callback for the end of a watch call. It runs at most once, on a gRPC thread. */
  public interface WatchEnd {
    /**
     * Called when the other node has ended the watch call, or the call has failed.
     *
     * @param wasOpen whether the other node had confirmed the call before
     */
    void ended(boolean wasOpen);
  }

  public Watch watch(String host, int port, WatchEnd end) {
    ClientCall<byte[], byte[]> call;
    try {
      call = channel(host, port).newCall(WATCH, CallOptions.DEFAULT);
    } catch (IOException e) {
      // This client is closed, so return a watch that never opens.
      return new OpenWatch(null, end);
    }
    OpenWatch watch = new OpenWatch(call, end);
    ClientCalls.asyncServerStreamingCall(call, new byte[0], watch);
    return watch;
  }

  private static final class OpenWatch implements StreamObserver<byte[]>, Watch {
    private final @Nullable ClientCall<byte[], byte[]> call;
    private final WatchEnd end;
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile boolean open;

    OpenWatch(@Nullable ClientCall<byte[], byte[]> call, WatchEnd end) {
      this.call = call;
      this.end = end;
    }

    @Override
    public boolean isOpen() {
      return open && !over.get();
    }

    @Override
    public void cancel() {
      if (over.compareAndSet(false, true) && call != null) {
        call.cancel("Watches no more", null);
      }
    }

    @Override
    public void onNext(byte[] bytes) {
      open = true;
    }

    @Override
    public void onError(Throwable failure) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      if (over.compareAndSet(false, true)) {
        end.ended(open);
      }
    }
  }

  private record ResponseObserver<A>(CompletableFuture<A> response, Decoder<A> decoder)
      implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] bytes) {
      try {
        response.complete(decoder.decode(bytes));
      } catch (IOException | RuntimeException e) {
        response.completeExceptionally(e);
      }
    }

    @Override
    public void onError(Throwable failure) {
      response.completeExceptionally(new IOException(failure.getMessage(), failure));
    }

    @Override
    public void onCompleted() {
      response.completeExceptionally(new IOException("Ended without a response"));
    }
  }

  private synchronized ReconnectingChannel channel(String host, int port) throws IOException {
    if (closed) {
      throw new IOException("The quorum is closed");
    }
    ReconnectingChannel channel =
        channels.computeIfAbsent(
            host + ":" + port, _ -> new ReconnectingChannel(clock, newChannel(host, port)));
    // Skip gRPC's reconnect backoff, so that a node that was down for long is contacted at once.
    channel.managed().resetConnectBackoff();
    return channel;
  }

  private ManagedChannel newChannel(String host, int port) {
    Optional<NettyChannelBuilder> carried =
        options.streams().flatMap(all -> all.channelTo(host, port));
    if (carried.isPresent()) {
      return carried.get().maxInboundMessageSize(MAX_MESSAGE_BYTES).build();
    }
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(host, port)
            .proxyDetector(address -> null)
            .disableRetry()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES);
    RatisSettings.outgoingTlsConfig(options)
        .ifPresentOrElse(
            tls ->
                builder.useTransportSecurity().sslContext(CheckedTransport.clientSslContext(tls)),
            () -> builder.negotiationType(NegotiationType.PLAINTEXT));
    return builder.build();
  }

  /** Shuts down all gRPC channels to other nodes, which fails the pending requests. */
  @Override
  public synchronized void close() {
    closed = true;
    channels.values().forEach(channel -> channel.managed().shutdownNow());
    channels.clear();
  }
}
