package io.barnabas.api.simulated;

import io.barnabas.world.Connection;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** A client in any world: one request at a time over one connection. */
public final class TestClient implements Closeable {
  private static final long CONNECT_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_RESPONSE_BYTES = 16 << 20;

  private final Connection connection;
  private int correlationId;
  private String clientId = "test";
  private int respondedId;

  private TestClient(Connection connection) {
    this.connection = connection;
  }

  public static TestClient connect(World world, InetSocketAddress address) throws IOException {
    return connect(world.network(), address);
  }

  public static TestClient connect(Network network, InetSocketAddress address) throws IOException {
    return new TestClient(network.connect(address, CONNECT_LIMIT_NANOS));
  }

  /**
   * Sends a request and waits for its response, which must be valid in that version to its last
   * byte.
   */
  public <T extends ApiMessage> T call(
      ApiKeys api, int version, ApiMessage request, Class<T> responseType) throws IOException {
    send(api, version, request);
    return receive(api, version, responseType);
  }

  /** Sends requests that arrive together. The responses must be received in the same order. */
  public void send(ApiKeys api, int version, ApiMessage... requests) throws IOException {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (ApiMessage request : requests) {
      correlationId++;
      ByteBuffer frame = frame(api, (short) version, request);
      byte[] bytes = new byte[frame.remaining()];
      frame.get(bytes);
      frames.writeBytes(bytes);
    }
    connection.write(ByteBuffer.wrap(frames.toByteArray()));
  }

  /** Waits for the response to the oldest pending request, as {@link #call} does. */
  public <T extends ApiMessage> T receive(ApiKeys api, int version, Class<T> responseType)
      throws IOException {
    respondedId++;
    ByteBuffer length = read(Integer.BYTES);
    int bytes = length.getInt();
    if (bytes < 0 || bytes > MAX_RESPONSE_BYTES) {
      throw new IOException("an answer of " + bytes + " bytes");
    }
    ByteBufferAccessor reader = new ByteBufferAccessor(read(bytes));
    int responded =
        new ResponseHeaderData(reader, api.responseHeaderVersion((short) version)).correlationId();
    if (responded != respondedId) {
      throw new IOException("an answer to " + responded + " in place of " + respondedId);
    }
    ApiMessage response = api.messageType.newResponse();
    response.read(reader, (short) version);
    if (reader.remaining() != 0) {
      throw new IOException(reader.remaining() + " bytes too many in " + api);
    }
    return responseType.cast(response);
  }

  private ByteBuffer frame(ApiKeys api, short version, ApiMessage request) {
    RequestHeaderData header =
        new RequestHeaderData()
            .setRequestApiKey(api.id)
            .setRequestApiVersion(version)
            .setCorrelationId(correlationId)
            .setClientId(clientId);
    short headerVersion = api.requestHeaderVersion(version);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int size = header.size(cache, headerVersion) + request.size(cache, version);
    ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES + size);
    ByteBufferAccessor writer = new ByteBufferAccessor(buffer);
    writer.writeInt(size);
    header.write(writer, cache, headerVersion);
    request.write(writer, cache, version);
    return buffer.flip();
  }

  private ByteBuffer read(int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes);
    while (buffer.hasRemaining()) {
      if (connection.read(buffer) < 0) {
        throw new EOFException("the node closed the connection");
      }
    }
    return buffer.flip();
  }

  /** The client id of all further requests. */
  public void useClientId(String id) {
    clientId = id;
  }

  @Override
  public void close() {
    connection.close();
  }
}
