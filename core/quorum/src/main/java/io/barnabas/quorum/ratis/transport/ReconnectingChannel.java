package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A gRPC channel that drops its connection and cancels its calls if no response at all follows a
 * request in time. gRPC would keep the connection forever, even one whose handshake never ends. Its
 * keepalive is no remedy, because servers of earlier releases disconnect a client that pings often.
 * Thread-safe.
 */
public final class ReconnectingChannel extends Channel {
  /**
   * How long a connection may stay silent before it is replaced, counted from the first request
   * after the last response.
   */
  public static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The slowest transfer rate assumed when extending the silence limit for a large request. Without
   * the extension, such a request would be restarted forever on a slow link.
   */
  static final int MIN_BYTES_PER_SECOND = 32 * 1024;

  private final Clock clock;
  private final ManagedChannel channel;

  // The following fields are guarded by this object. Calls are cancelled through their context,
  // because any thread may cancel a context but not a call.
  private Context.CancellableContext calls = Context.ROOT.withCancellation();
  private boolean awaitsResponse;
  private long deadlineNanos;
  private long transferEndNanos;
  private boolean hasTimer;

  public ReconnectingChannel(Clock clock, ManagedChannel channel) {
    this.clock = clock;
    this.channel = channel;
    transferEndNanos = clock.nanoTime();
  }

  /**
   * Returns the underlying gRPC channel, so that its owner can shut it down. Calls made directly on
   * it are not monitored for silence.
   */
  public ManagedChannel managed() {
    return channel;
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    Context context = context();
    Context previous = context.attach();
    try {
      return new Requests<>(channel.newCall(method, options));
    } finally {
      context.detach(previous);
    }
  }

  private synchronized Context context() {
    return calls;
  }

  private synchronized void startSilenceTimer() {
    if (!awaitsResponse) {
      awaitsResponse = true;
      deadlineNanos = clock.nanoTime() + MAX_SILENCE_NANOS;
    }
    if (!hasTimer) {
      hasTimer = true;
      var _ = clock.schedule(remainingNanos(), this::reconnectIfSilent);
    }
  }

  private synchronized void extendDeadlineForTransfer(int bytes) {
    long endNanos = clock.nanoTime() + TimeUnit.SECONDS.toNanos(bytes / MIN_BYTES_PER_SECOND);
    if (endNanos - transferEndNanos > 0) {
      transferEndNanos = endNanos;
    }
  }

  private synchronized long remainingNanos() {
    long now = clock.nanoTime();
    return Math.max(deadlineNanos - now, transferEndNanos - now);
  }

  private synchronized void recordResponse() {
    awaitsResponse = false;
  }

  private void reconnectIfSilent() {
    if (checkSilenceExpired()) {
      QuorumLogger.LOG.debug("No response from {}: reconnecting", authority());
      // Drop the connection before cancelling the calls, because a cancelled caller may retry at
      // once.
      channel.enterIdle();
      var _ = replaceContext().cancel(new TimeoutException("The connection stayed silent"));
    }
  }

  /**
   * Returns true, once, if the silence deadline has passed without a response. If the deadline has
   * moved, reschedules the timer instead.
   */
  private synchronized boolean checkSilenceExpired() {
    hasTimer = false;
    if (!awaitsResponse) {
      return false;
    }
    if (remainingNanos() > 0) {
      startSilenceTimer();
      return false;
    }
    awaitsResponse = false;
    return true;
  }

  private synchronized Context.CancellableContext replaceContext() {
    Context.CancellableContext former = calls;
    calls = Context.ROOT.withCancellation();
    return former;
  }

  private final class Requests<Q, A> extends SimpleForwardingClientCall<Q, A> {
    Requests(ClientCall<Q, A> call) {
      super(call);
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      super.start(new Responses<>(listener), headers);
    }

    /**
     * Returns whether the stream can accept a request. If not, starts the silence timer, because
     * Ratis holds its request back until the stream is ready.
     */
    @Override
    public boolean isReady() {
      boolean ready = super.isReady();
      if (!ready) {
        startSilenceTimer();
      }
      return ready;
    }

    @Override
    public void sendMessage(Q request) {
      if (request instanceof MessageLite message && super.isReady()) {
        extendDeadlineForTransfer(message.getSerializedSize());
      }
      startSilenceTimer();
      super.sendMessage(request);
    }
  }

  private final class Responses<A>
      extends ForwardingClientCallListener.SimpleForwardingClientCallListener<A> {
    Responses(ClientCall.Listener<A> listener) {
      super(listener);
    }

    @Override
    public void onMessage(A response) {
      recordResponse();
      super.onMessage(response);
    }

    /**
     * Counts an error from the peer as a response. Errors while the channel is not connected do not
     * count: after a failed connection attempt gRPC itself fails all calls until a later attempt
     * succeeds, and that attempt may hang.
     */
    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!status.isOk()
          && status.getCode() != Status.Code.CANCELLED
          && status.getCode() != Status.Code.DEADLINE_EXCEEDED
          && channel.getState(false) == ConnectivityState.READY) {
        recordResponse();
      }
      super.onClose(status, trailers);
    }
  }
}
