package io.barnabas.net.server;

import io.barnabas.net.RequestHeading;
import io.barnabas.net.memory.RequestBytes;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A request inside another request, such as an Envelope, with its header.
 *
 * @param clientId empty if the header has none
 */
public record EnclosedRequest(
    ApiKeys api, short version, int correlationId, String clientId, ApiMessage message)
    implements RequestHeading {

  /**
   * Serializes the request with its header in the given version, which may be older than its own.
   */
  public ByteBuffer write(short inVersion) {
    RequestHeader header = new RequestHeader(api, inVersion, clientId, correlationId);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int size = header.data().size(cache, header.headerVersion()) + message.size(cache, inVersion);
    ByteBuffer bytes = ByteBuffer.allocate(size);
    ByteBufferAccessor out = new ByteBufferAccessor(bytes);
    header.data().write(out, cache, header.headerVersion());
    message.write(out, cache, inVersion);
    return bytes.flip();
  }

  /**
   * Reads a request within the same limits as a client's own. Its byte buffers and records stay
   * slices of the given bytes.
   *
   * @throws RuntimeException if the bytes are no request
   */
  public static EnclosedRequest read(ByteBuffer bytes) {
    ByteBuffer in = bytes.duplicate();
    ApiKeys api = ApiKeys.forId(in.getShort());
    short version = in.getShort();
    if (!api.isVersionSupported(version)) {
      throw new IllegalArgumentException("%s has no version %s".formatted(api, version));
    }
    int correlationId = in.getInt();
    String clientId = RequestDispatcher.readClientId(in);
    return new EnclosedRequest(
        api,
        version,
        correlationId,
        clientId,
        RequestDispatcher.readBody(api, version, new RequestBytes(in)));
  }
}
