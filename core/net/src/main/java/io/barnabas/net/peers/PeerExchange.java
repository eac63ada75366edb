package io.barnabas.net.peers;

import io.barnabas.world.Clock;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * One serialised request to another node, with the future for its response. The monitor of its
 * connection guards the mutable fields.
 */
final class PeerExchange {
  private static final int CORRELATION_ID_AT = 8;

  private final ApiKeys api;
  private final String clientId;

  // The writing thread sets the version and the frame before it sends the request; the reading
  // thread reads them afterwards.
  private volatile short version;
  private volatile ByteBuffer frame;
  private final CompletableFuture<ApiMessage> reply = new CompletableFuture<>();

  private int correlationId;
  private long sentNanos;
  private Clock.@Nullable Timer timer;

  private PeerExchange(ApiKeys api, String clientId, short version, ByteBuffer frame) {
    this.api = api;
    this.clientId = clientId;
    this.version = version;
    this.frame = frame;
  }

  /**
   * Serialises a request.
   *
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if the version lacks a field
   *     that the request sets
   */
  static PeerExchange of(ApiKeys api, short version, String clientId, ApiMessage request) {
    return new PeerExchange(api, clientId, version, frame(api, version, clientId, request));
  }

  private static ByteBuffer frame(ApiKeys api, short version, String clientId, ApiMessage request) {
    RequestHeader header = new RequestHeader(api, version, clientId, 0);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int bytes = header.data().size(cache, header.headerVersion()) + request.size(cache, version);
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes);
    frame.putInt(bytes);
    ByteBufferAccessor out = new ByteBufferAccessor(frame);
    header.data().write(out, cache, header.headerVersion());
    request.write(out, cache, version);
    return frame.flip();
  }

  /**
   * Serialises the request again if the peer knows only an older version. Must be called before the
   * request is sent.
   *
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if no common version can
   *     express the request
   */
  void adaptToPeerVersions(PeerVersions peer) {
    short known = peer.newestCommonVersion(api, version);
    if (known != version) {
      ByteBuffer written = frame.duplicate().position(Integer.BYTES);
      RequestHeader.parse(written);
      ApiMessage request = api.messageType.newRequest();
      request.read(new ByteBufferAccessor(written), version);
      frame = frame(api, known, clientId, request);
      version = known;
    }
  }

  /** Sets the request's correlation id. Must be called before the request is sent. */
  void setCorrelationId(int id) {
    correlationId = id;
  }

  /** Whether a response with this correlation id belongs to the request. */
  boolean hasCorrelationId(int id) {
    return correlationId == id;
  }

  void setSentNanos(long nanos) {
    sentNanos = nanos;
  }

  long sentNanos() {
    return sentNanos;
  }

  /** Stores the request's timeout timer, so that {@link #cancelTimer} can cancel it. */
  void setTimer(Clock.Timer next) {
    timer = next;
  }

  /** Returns the serialised request with its correlation id filled in, ready to be written. */
  ByteBuffer frame() {
    return frame.putInt(CORRELATION_ID_AT, correlationId);
  }

  CompletableFuture<ApiMessage> reply() {
    return reply;
  }

  /**
   * Parses a reply, from the position after its correlation id.
   *
   * @throws RuntimeException if the bytes are no reply to this request
   */
  ApiMessage parseResponse(ByteBuffer bytes) {
    return parseResponse(new ByteBufferAccessor(bytes));
  }

  ApiMessage parseResponse(Readable in) {
    if (api.responseHeaderVersion(version) >= 1) {
      int taggedFields = in.readUnsignedVarint();
      for (int i = 0; i < taggedFields; i++) {
        in.readUnsignedVarint();
        in.readByteBuffer(in.readUnsignedVarint());
      }
    }
    ApiMessage message = api.messageType.newResponse();
    message.read(in, version);
    return message;
  }

  void cancelTimer() {
    Clock.Timer set = timer;
    if (set != null) {
      set.cancel();
    }
  }

  @Override
  public String toString() {
    return "%s v%s".formatted(api, version);
  }
}
