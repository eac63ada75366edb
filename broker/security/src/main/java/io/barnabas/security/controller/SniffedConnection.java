package io.barnabas.security.controller;

import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** A connection whose protocol is known from its first bytes. Its reader still gets all bytes. */
final class SniffedConnection extends ForwardingConnection {
  /** "PRI ", the start of HTTP/2. */
  private static final int HTTP2_PREFACE = 0x50524920;

  private static final int TLS_HANDSHAKE = 0x1603;
  private static final int TLS_HEADER_BYTES = 5;
  private static final int MAX_RECORD_BYTES = 16 * 1024;

  /**
   * The size of the fixed start of a TLS ClientHello: its type, length, version and random number.
   */
  private static final int HELLO_START_BYTES = 38;

  private static final short ALPN = 16;
  private static final ByteBuffer H2 = ByteBuffer.wrap(new byte[] {'h', '2'}).asReadOnlyBuffer();

  enum Protocol {
    HTTP2,
    HTTP2_IN_TLS,
    /** TLS that does not offer HTTP/2, and so is assumed to carry Kafka's protocol. */
    TLS,
    /** Kafka's protocol in plain text, or anything unrecognized. */
    KAFKA
  }

  private final Protocol protocol;
  private final ByteBuffer first;

  private SniffedConnection(Connection stream, Protocol protocol, ByteBuffer first) {
    super(stream);
    this.protocol = protocol;
    this.first = first;
  }

  /** Blocks until a connection's first bytes arrive, and detects its protocol from them. */
  static SniffedConnection of(Connection stream) throws IOException {
    ByteBuffer head = Connection.fill(stream, ByteBuffer.allocate(TLS_HEADER_BYTES));
    if (head.getShort(0) != TLS_HANDSHAKE) {
      return new SniffedConnection(
          stream, head.getInt(0) == HTTP2_PREFACE ? Protocol.HTTP2 : Protocol.KAFKA, head);
    }
    int bytes = Math.min(Short.toUnsignedInt(head.getShort(3)), MAX_RECORD_BYTES);
    ByteBuffer record =
        Connection.fill(stream, ByteBuffer.allocate(TLS_HEADER_BYTES + bytes).put(head));
    boolean isGrpc = offersHttp2(record.slice(TLS_HEADER_BYTES, bytes));
    return new SniffedConnection(stream, isGrpc ? Protocol.HTTP2_IN_TLS : Protocol.TLS, record);
  }

  /** Whether a ClientHello names HTTP/2 among its application protocols (RFC 7301). */
  private static boolean offersHttp2(ByteBuffer hello) {
    try {
      takeBytes(hello, HELLO_START_BYTES);
      // The session id, the cipher suites and the compression methods.
      takeBytes(hello, Byte.toUnsignedInt(hello.get()));
      takeBytes(hello, Short.toUnsignedInt(hello.getShort()));
      takeBytes(hello, Byte.toUnsignedInt(hello.get()));
      ByteBuffer extensions = takeBytes(hello, Short.toUnsignedInt(hello.getShort()));
      while (extensions.hasRemaining()) {
        short type = extensions.getShort();
        ByteBuffer extension = takeBytes(extensions, Short.toUnsignedInt(extensions.getShort()));
        if (type == ALPN
            && namesHttp2(takeBytes(extension, Short.toUnsignedInt(extension.getShort())))) {
          return true;
        }
      }
      return false;
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      // The ClientHello is malformed, so it is not from gRPC. The TLS handshake will decide.
      return false;
    }
  }

  private static boolean namesHttp2(ByteBuffer names) {
    while (names.hasRemaining()) {
      if (takeBytes(names, Byte.toUnsignedInt(names.get())).equals(H2)) {
        return true;
      }
    }
    return false;
  }

  private static ByteBuffer takeBytes(ByteBuffer source, int bytes) {
    ByteBuffer part = source.slice(source.position(), bytes);
    source.position(source.position() + bytes);
    return part;
  }

  Protocol protocol() {
    return protocol;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!first.hasRemaining()) {
      return stream.read(target);
    }
    int bytes = Math.min(first.remaining(), target.remaining());
    target.put(takeBytes(first, bytes));
    return bytes;
  }
}
