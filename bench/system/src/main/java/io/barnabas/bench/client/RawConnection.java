package io.barnabas.bench.client;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** A blocking connection that sends prepared frames and reads whole responses. Not thread-safe. */
public final class RawConnection implements Closeable {
  private static final int INITIAL_RECEIVE_BYTES = 1 << 20;

  /** The first bytes of a TLS alert look like a greater length. */
  private static final int MAX_RESPONSE_BYTES = 1 << 28;

  private final ByteChannel channel;
  private ByteBuffer received = ByteBuffer.allocateDirect(INITIAL_RECEIVE_BYTES);

  public RawConnection(Endpoint broker) throws IOException {
    channel =
        broker.hasTls()
            ? new TlsChannel(broker)
            : SocketChannel.open(broker.address())
                .setOption(StandardSocketOptions.TCP_NODELAY, true);
    received.limit(0);
  }

  /** One request as it goes over the wire, its length first, in a direct buffer. */
  public static ByteBuffer frame(ApiKeys api, short version, ApiMessage body) {
    RequestHeader header = new RequestHeader(api, version, "bench", 1);
    ByteBuffer payload =
        RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
    ByteBuffer frame = ByteBuffer.allocateDirect(Integer.BYTES + payload.remaining());
    return frame.putInt(payload.remaining()).put(payload).flip();
  }

  /** Fails if a response has a throttle time, because the run would then measure the quota. */
  public static void requireNoPause(int throttleTimeMs) throws IOException {
    if (throttleTimeMs > 0) {
      throw new IOException("A quota has paused the client for " + throttleTimeMs + " ms.");
    }
  }

  /** Sends a frame; the buffer can be sent again. */
  public void send(ByteBuffer frame) throws IOException {
    ByteBuffer view = frame.duplicate();
    while (view.hasRemaining()) {
      channel.write(view);
    }
  }

  /** The next response without its length; valid until the next call. */
  public ByteBuffer receive() throws IOException {
    fill(Integer.BYTES);
    int length = received.getInt();
    if (length > MAX_RESPONSE_BYTES) {
      throw new IOException("The broker's answer is not in Kafka's protocol.");
    }
    fill(length);
    ByteBuffer next = received.slice(received.position(), length);
    received.position(received.position() + length);
    return next;
  }

  /** Sends one request and reads its response past the header. */
  public ByteBufferAccessor call(ApiKeys api, short version, ApiMessage body) throws IOException {
    send(frame(api, version, body));
    ByteBuffer next = receive();
    ResponseHeader.parse(next, api.responseHeaderVersion(version));
    return new ByteBufferAccessor(next);
  }

  /** The same with the response decoded. */
  public <T extends ApiMessage> T call(ApiKeys api, int version, ApiMessage body, Class<T> type)
      throws IOException {
    ApiMessage response = api.messageType.newResponse();
    response.read(call(api, (short) version, body), (short) version);
    return type.cast(response);
  }

  private void fill(int bytes) throws IOException {
    if (received.remaining() >= bytes) {
      return;
    }
    if (received.capacity() < bytes) {
      received = ByteBuffer.allocateDirect(Integer.highestOneBit(bytes) * 2).put(received).flip();
    }
    received.compact();
    while (received.position() < bytes) {
      if (channel.read(received) < 0) {
        throw new EOFException("The broker closed the connection.");
      }
    }
    received.flip();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
