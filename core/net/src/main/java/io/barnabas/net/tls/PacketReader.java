package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and decrypts TLS packets. It waits for a new message with a buffer of its own, of at most
 * one packet. If a read fills that buffer and ends within a packet, more is on its way, and the
 * reader borrows a large buffer until that is empty again. For one thread at a time.
 */
final class PacketReader {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /**
   * The size of the receive buffer while a peer sends little. The TLS packets of such peers are
   * smaller than this.
   */
  private static final int SMALL_BYTES = 512;

  /** The most bytes that one packet carries. */
  static final int MAX_PLAIN_BYTES = 16 * 1024;

  private static final int HEAD_BYTES = 5;
  private static final int LENGTH_AT = 3;
  private static final String NEWEST = "TLSv1.3";

  private final Connection stream;
  private final SSLEngine engine;
  private final TlsPacketBuffers pool;

  /** Whether a large buffer counts against the pool. The thread that closes may clear it. */
  private final AtomicBoolean isLargeBufferCounted = new AtomicBoolean();

  /** The reader's own buffer while {@link #packets} is a borrowed one, and otherwise null. */
  private @Nullable ByteBuffer ownBuffer;

  /** Received bytes that are not decrypted yet, from the position to the limit. */
  private ByteBuffer packets = NOTHING;

  /** Decrypted bytes that no caller has read yet, from the position to the limit. */
  private ByteBuffer decrypted = NOTHING;

  /**
   * The number of bytes of the last socket read, or of the last packet if that is longer. It
   * decides whether a small buffer is enough.
   */
  private int lastBytes;

  private boolean untouched = true;
  private boolean beganWithZero;

  PacketReader(Connection stream, SSLEngine engine, TlsPacketBuffers pool) {
    this.stream = stream;
    this.engine = engine;
    this.pool = pool;
  }

  /** Whether no byte has ever arrived. */
  boolean hasReceivedNothing() {
    return untouched;
  }

  /** Whether the first byte was 0, as in the length of a Kafka request and in no TLS packet. */
  boolean beganWithZero() {
    return beganWithZero;
  }

  /**
   * Waits for a packet of the handshake and passes it to the engine.
   *
   * @return false if the peer has closed the connection
   */
  boolean readHandshakePacket() throws IOException {
    while (true) {
      if (packets.remaining() >= Integer.BYTES
          && ProxyProtocol.beginsWith(packets.getInt(packets.position()))) {
        throw new SSLException(ProxyProtocol.REASON);
      }
      SSLEngineResult result = engine.unwrap(packets, NOTHING);
      switch (result.getStatus()) {
        case OK -> {
          return true;
        }
        case BUFFER_UNDERFLOW -> {
          if (!fill(engine.getSession().getPacketBufferSize())) {
            return false;
          }
        }
        case BUFFER_OVERFLOW ->
            throw new SSLException("it sent bytes that are no part of a handshake");
        case CLOSED -> throw new SSLException("it does not want to go on");
      }
    }
  }

  /**
   * Reads decrypted bytes into the target, and blocks until at least one is available. Returns
   * their number, or -1 at the end of the stream.
   */
  int read(ByteBuffer target) throws IOException {
    int count = -1;
    try {
      count = decryptInto(target);
      return count;
    } finally {
      if (count < 0 || !packets.hasRemaining()) {
        returnLargeBuffer();
      }
    }
  }

  private int decryptInto(ByteBuffer target) throws IOException {
    int begin = target.position();
    copyDecryptedBytes(target);
    while (target.hasRemaining()) {
      int length = nextPacketLength();
      if (length > 0) {
        if (!decryptPacket(length, target)) {
          break;
        }
        copyDecryptedBytes(target);
      } else if (target.position() > begin) {
        return target.position() - begin;
      } else {
        borrowOrReturnLargeBuffer();
        if (!fill(-length)) {
          break;
        }
      }
    }
    int count = target.position() - begin;
    return count > 0 || !target.hasRemaining() ? count : -1;
  }

  /** Chooses between the own and a borrowed buffer before the socket is read. */
  private void borrowOrReturnLargeBuffer() {
    if (!packets.hasRemaining()) {
      returnLargeBuffer();
    } else if (ownBuffer == null
        && packets.capacity() >= MAX_PLAIN_BYTES
        && packets.limit() == packets.capacity()) {
      ByteBuffer large = pool.tryAcquireLarge();
      if (large != null) {
        ownBuffer = packets;
        packets = large.put(packets).flip();
        isLargeBufferCounted.set(true);
      }
    }
  }

  private void returnLargeBuffer() {
    if (ownBuffer != null) {
      if (isLargeBufferCounted.getAndSet(false)) {
        pool.release(packets);
      }
      packets = ownBuffer;
      ownBuffer = null;
    }
  }

  /**
   * Stops counting a borrowed buffer after the stream was closed, because no further read may come.
   * Any thread may call this.
   */
  void onClosed() {
    if (isLargeBufferCounted.getAndSet(false)) {
      pool.abandonLarge();
    }
  }

  private void copyDecryptedBytes(ByteBuffer target) {
    int bytes = Math.min(decrypted.remaining(), target.remaining());
    if (bytes > 0) {
      target.put(decrypted.slice(decrypted.position(), bytes));
      decrypted.position(decrypted.position() + bytes);
      if (!decrypted.hasRemaining()) {
        decrypted = NOTHING;
      }
    }
  }

  /**
   * Returns the length of the next TLS packet if all of it has arrived. Otherwise returns the
   * buffer size that the packet needs, negated.
   */
  private int nextPacketLength() throws TlsException {
    if (packets.remaining() < HEAD_BYTES) {
      return -SMALL_BYTES;
    }
    int length = HEAD_BYTES + Short.toUnsignedInt(packets.getShort(packets.position() + LENGTH_AT));
    if (length > engine.getSession().getPacketBufferSize()) {
      throw new TlsException("it sent a packet of %s bytes".formatted(length));
    }
    return packets.remaining() >= length ? length : -length;
  }

  /**
   * Decrypts the next packet, directly into the target if that has space. Returns false if the peer
   * has ended TLS.
   */
  private boolean decryptPacket(int length, ByteBuffer target) throws IOException {
    lastBytes = Math.max(lastBytes, length);
    boolean fits = target.remaining() >= length;
    ByteBuffer into = fits ? target : ByteBuffer.allocate(length);
    SSLEngineResult result;
    try {
      result = engine.unwrap(packets, into);
    } catch (SSLException e) {
      throw new TlsException("no more TLS with it: " + e.getMessage(), e);
    }
    if (!fits && into.position() > 0) {
      decrypted = into.flip();
    }
    return switch (result.getStatus()) {
      case OK -> {
        rejectRenegotiation(result.getHandshakeStatus());
        Handshake.runTasks(engine);
        yield true;
      }
      case CLOSED -> false;
      case BUFFER_OVERFLOW, BUFFER_UNDERFLOW ->
          throw new TlsException("it sent a packet that is shorter or longer than it says");
    };
  }

  /**
   * Refuses a renegotiation. TLS 1.3 has none; its later handshake messages only change keys or
   * issue tickets.
   */
  private void rejectRenegotiation(HandshakeStatus status) throws TlsException {
    boolean quiet = status == HandshakeStatus.NOT_HANDSHAKING || status == HandshakeStatus.FINISHED;
    if (!quiet && !NEWEST.equals(engine.getSession().getProtocol())) {
      throw new TlsException("it wants to negotiate again, which is refused");
    }
  }

  /**
   * Reads more encrypted bytes from the socket into the packet buffer. Returns false at the end of
   * the stream.
   *
   * @param room the smallest capacity that the buffer must have
   */
  private boolean fill(int room) throws IOException {
    if (!packets.hasRemaining() && lastBytes <= SMALL_BYTES) {
      packets = resizedBuffer(Math.max(room, SMALL_BYTES));
    } else if (packets.capacity() < room || packets.remaining() == packets.capacity()) {
      packets = resizedBuffer(Math.max(room, engine.getSession().getPacketBufferSize()));
    }
    packets.compact();
    try {
      lastBytes = stream.read(packets);
    } finally {
      packets.flip();
    }
    beganWithZero |= untouched && lastBytes > 0 && packets.get(0) == 0;
    untouched &= lastBytes <= 0;
    return lastBytes > 0;
  }

  /**
   * Returns a buffer of the given capacity with the received bytes that are not decrypted yet.
   * Reuses the current buffer if it has that capacity.
   */
  private ByteBuffer resizedBuffer(int capacity) {
    return packets.capacity() == capacity
        ? packets
        : ByteBuffer.allocate(capacity).put(packets).flip();
  }
}
