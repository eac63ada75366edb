package io.barnabas.quorum.ratis.transport;

import static io.barnabas.quorum.ratis.transport.ReconnectingChannel.MAX_SILENCE_NANOS;
import static io.barnabas.quorum.ratis.transport.ReconnectingChannel.MIN_BYTES_PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.ManualClock;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When a connection counts as silent. {@code SilentConnectionTest} has real connections. */
class ReconnectingChannelTest {
  private static final BytesValue SMALL = BytesValue.getDefaultInstance();
  private static final BytesValue FOR_A_MINUTE =
      BytesValue.of(ByteString.copyFrom(new byte[60 * MIN_BYTES_PER_SECOND]));

  private final ManualClock clock = new ManualClock();
  private ClientCall.Listener<?> responses = new ClientCall.Listener<>() {};
  private boolean connected = true;
  private int reconnects;

  @Test
  void aLargeRequestGetsTheTimeToCrossASlowLink() {
    ClientCall<BytesValue, BytesValue> call = start();
    call.sendMessage(FOR_A_MINUTE);
    call.sendMessage(SMALL);
    assertReconnectsAfter(TimeUnit.MINUTES.toNanos(1));
  }

  @Test
  void aLargeRequestWithoutAConnectionGetsNoMoreTime() {
    connected = false;
    start().sendMessage(FOR_A_MINUTE);
    responses.onClose(Status.UNAVAILABLE, new Metadata());
    assertReconnectsAfter(MAX_SILENCE_NANOS);
  }

  @Test
  void aRequestThatIsHeldBackCounts() {
    connected = false;
    assertThat(start().isReady()).isFalse();
    assertReconnectsAfter(MAX_SILENCE_NANOS);
  }

  @Test
  void anErrorOfThePeerIsAResponse() {
    start().sendMessage(SMALL);
    responses.onClose(Status.UNAVAILABLE, new Metadata());
    clock.advanceAndRunTimers(MAX_SILENCE_NANOS);
    assertThat(reconnects).isZero();
  }

  private void assertReconnectsAfter(long nanos) {
    clock.advanceAndRunTimers(nanos - 1);
    assertThat(reconnects).isZero();
    clock.advanceAndRunTimers(1);
    assertThat(reconnects).isOne();
  }

  private ClientCall<BytesValue, BytesValue> start() {
    MethodDescriptor.Marshaller<BytesValue> bytes = ProtoUtils.marshaller(SMALL);
    MethodDescriptor<BytesValue, BytesValue> method =
        MethodDescriptor.newBuilder(bytes, bytes)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("test/Append")
            .build();
    ClientCall<BytesValue, BytesValue> call =
        new ReconnectingChannel(clock, new FakeChannel()).newCall(method, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    return call;
  }

  private final class FakeChannel extends ManagedChannel {
    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      return new FakeCall<>();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
      return connected ? ConnectivityState.READY : ConnectivityState.TRANSIENT_FAILURE;
    }

    @Override
    public void enterIdle() {
      reconnects++;
    }

    @Override
    public String authority() {
      return "peer";
    }

    @Override
    public ManagedChannel shutdown() {
      return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
      return this;
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }

  private final class FakeCall<Q, A> extends ClientCall<Q, A> {
    @Override
    public void start(Listener<A> listener, Metadata headers) {
      responses = listener;
    }

    @Override
    public boolean isReady() {
      return connected;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q request) {}
  }
}
