package io.barnabas.net.server;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.MalformedRequestException;
import io.barnabas.net.memory.RequestBytes;
import io.barnabas.world.heap.HeapShare;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Parses requests and passes them to their handlers. Like Kafka, it closes the connection after a
 * request of an API or version that is not served, responds to an ApiVersions request of an unknown
 * version with the known versions, and ignores bytes after the message. Thread-safe.
 */
final class RequestDispatcher {
  private static final int CLIENT_ID_LENGTH_AT = 8;

  private final Map<Short, ApiHandler<ApiMessage>> handlers = new HashMap<>();

  RequestDispatcher(Collection<? extends ApiHandler<?>> all) {
    for (ApiHandler<?> handler : all) {
      if (handlers.put(handler.api().id, castToGenericHandler(handler)) != null) {
        throw new IllegalArgumentException("two handlers for " + handler.api());
      }
    }
  }

  RequestDispatcher wrapped(UnaryOperator<ApiHandler<ApiMessage>> wrapper) {
    return new RequestDispatcher(handlers.values().stream().map(wrapper).toList());
  }

  /**
   * Casts a handler so that it accepts any message. This is safe, because each handler only gets
   * messages that were parsed for its own API.
   */
  @SuppressWarnings("unchecked")
  private static ApiHandler<ApiMessage> castToGenericHandler(ApiHandler<?> handler) {
    return (ApiHandler<ApiMessage>) handler;
  }

  /**
   * Whether there is a handler for the request in the frame, from the frame's position to its
   * limit.
   */
  boolean hasHandlerFor(ByteBuffer frame) {
    return handlers.containsKey(frame.getShort(frame.position()));
  }

  /**
   * Parses a request.
   *
   * @param frame from its position to its limit; must not change until the request is handled
   * @param maxHeapBytes for the parsed request
   */
  Incoming parseRequest(ByteBuffer frame, Session session, long receivedNanos, long maxHeapBytes)
      throws MalformedRequestException {
    int start = frame.position();
    short key = frame.getShort(start);
    short version = frame.getShort(start + Short.BYTES);
    ApiHandler<ApiMessage> handler = handlers.get(key);
    if (handler == null) {
      throw new MalformedRequestException("it sent a request of the API " + name(key));
    }
    boolean served = version >= handler.oldestVersion() && version <= handler.newestVersion();
    if (!served && handler.api() != ApiKeys.API_VERSIONS) {
      throw new MalformedRequestException(
          "it sent a request of the API %s in version %s, where %s to %s are served"
              .formatted(handler.api(), version, handler.oldestVersion(), handler.newestVersion()));
    }
    try {
      int correlationId = frame.getInt(start + Integer.BYTES);
      frame.position(start + CLIENT_ID_LENGTH_AT);
      String clientId = readClientId(frame);
      short responded = served ? version : 0;
      PendingCall call =
          new PendingCall(
              session, handler.api(), responded, correlationId, clientId, receivedNanos);
      if (!served) {
        return new UnknownVersion(handler, call);
      }
      RequestBytes body = new RequestBytes(frame, maxHeapBytes);
      ApiMessage request = readBody(handler.api(), version, body);
      call.setRequestHeapBytes(body.heapBytes() + HeapShare.bytesOf(clientId));
      if (request instanceof FetchRequestData fetch && FetchRequest.replicaId(fetch) >= 0) {
        call.markAsFollowerFetch();
      }
      return new Known(handler, request, call);
    } catch (RuntimeException | OutOfMemoryError e) {
      throw new MalformedRequestException(
          "it sent a request of the API %s in version %s that cannot be read: %s"
              .formatted(handler.api(), version, e));
    }
  }

  private static String name(short key) {
    return ApiKeys.hasId(key) ? ApiKeys.forId(key) + ", which is not served" : "number " + key;
  }

  static String readClientId(ByteBuffer frame) {
    int length = Math.max(0, frame.getShort());
    if (length > frame.remaining()) {
      throw new IllegalArgumentException("a client id of %s bytes".formatted(length));
    }
    return new RequestBytes(frame).readString(length);
  }

  static ApiMessage readBody(ApiKeys api, short version, RequestBytes bytes) {
    if (api.requestHeaderVersion(version) >= 2) {
      int taggedFields = bytes.readUnsignedVarint();
      for (int i = 0; i < taggedFields; i++) {
        bytes.readUnsignedVarint();
        bytes.skip(bytes.readUnsignedVarint());
      }
    }
    ApiMessage request = api.messageType.newRequest();
    request.read(bytes, version);
    return request;
  }

  sealed interface Incoming {
    PendingCall call();

    ApiMessage request();

    /**
     * Runs the handler.
     *
     * @throws RuntimeException if the handler threw it
     * @throws MalformedRequestException if the heap has no space for the request to wait. No
     *     further request may be read, because a producer's next batch must not overtake this one
     */
    void handle() throws MalformedRequestException;
  }

  private record Known(ApiHandler<ApiMessage> handler, ApiMessage request, PendingCall call)
      implements Incoming {
    @Override
    public void handle() throws MalformedRequestException {
      if (!call.hasSpaceToWait()) {
        throw new MalformedRequestException("too many long requests wait in the heap");
      }
      handler.handle(request, call);
    }
  }

  /** An ApiVersions request of a version that is not served, with a response in version 0. */
  private record UnknownVersion(ApiHandler<ApiMessage> handler, PendingCall call)
      implements Incoming {
    @Override
    public ApiMessage request() {
      return new ApiVersionsRequestData();
    }

    @Override
    public void handle() {
      ApiVersionCollection served = new ApiVersionCollection();
      served.add(
          new ApiVersion()
              .setApiKey(handler.api().id)
              .setMinVersion(handler.oldestVersion())
              .setMaxVersion(handler.newestVersion()));
      call.respond(
          new ApiVersionsResponseData()
              .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
              .setApiKeys(served));
    }
  }
}
