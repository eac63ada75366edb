package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import io.barnabas.world.DiskFile;
import io.barnabas.world.ForwardingConnection;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * A TLS connection over another connection. The first read or write runs the handshake, unless
 * {@link #ensureHandshake} has. It holds a small buffer while nothing arrives, and one packet while
 * it sends. Files are read into that packet, because the kernel cannot encrypt them. Closing sends
 * no TLS goodbye: the protocol above marks the end of each message itself.
 */
public final class TlsConnection extends ForwardingConnection {
  private static final int MAX_PLAIN_BYTES = 16 * 1024;

  private final SSLEngine engine;
  private final SslPrincipalMapper names;
  private final Handshake handshake;
  private final PacketReader reader;
  private final TlsPacketBuffers packets;
  private final ReentrantLock handshakeLock = new ReentrantLock();
  private final ReentrantLock writing = new ReentrantLock();
  private volatile boolean isHandshakeDone;

  TlsConnection(
      Connection stream,
      SSLEngine engine,
      SslPrincipalMapper names,
      TlsPacketBuffers packets,
      Handshakes handshakes,
      long handshakeLimitNanos) {
    super(stream);
    this.engine = engine;
    this.names = names;
    this.packets = packets;
    reader = new PacketReader(stream, engine);
    handshake = new Handshake(stream, engine, reader, packets, handshakes, handshakeLimitNanos);
  }

  /**
   * Runs the handshake, unless it is done.
   *
   * @throws TlsException if the handshake fails or takes too long
   */
  public void ensureHandshake() throws IOException {
    if (isHandshakeDone) {
      return;
    }
    handshakeLock.lock();
    try {
      if (!isHandshakeDone) {
        handshake.run();
        isHandshakeDone = true;
      }
    } finally {
      handshakeLock.unlock();
    }
  }

  /**
   * The peer's proven identity, from the name in its certificate; anonymous if it has shown none.
   * Valid after the handshake.
   *
   * @throws TlsException if no rule of ssl.principal.mapping.rules fits the name
   */
  public KafkaPrincipal principal() throws TlsException {
    String name;
    try {
      name = engine.getSession().getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException _) {
      return KafkaPrincipal.ANONYMOUS;
    }
    try {
      return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, names.getName(name));
    } catch (IOException e) {
      throw new TlsException(
          "no rule of ssl.principal.mapping.rules fits the name in its certificate, " + name, e);
    }
  }

  /**
   * Returns the peer's certificate chain, or an empty list if it presented none. Valid after the
   * handshake.
   */
  public List<X509Certificate> certificates() {
    try {
      return Arrays.stream(engine.getSession().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  Connection stream() {
    return stream;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    ensureHandshake();
    return reader.read(target);
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    ensureHandshake();
    writing.lock();
    try {
      send(sources);
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void write(DiskFile file, long position, long count) throws IOException {
    ensureHandshake();
    ByteBuffer piece = packets.acquire(MAX_PLAIN_BYTES);
    ByteBuffer packet = packets.acquire(engine.getSession().getPacketBufferSize());
    writing.lock();
    try {
      for (long done = 0; done < count; ) {
        piece.clear().limit(Math.toIntExact(Math.min(count - done, MAX_PLAIN_BYTES)));
        if (file.read(piece, position + done) <= 0) {
          throw new EOFException("the file ends before position " + (position + count));
        }
        // With TLS 1.3 the JDK encrypts 17 bytes less than a packet may carry. The next piece
        // begins with those bytes, because a separate packet for them would double the number of
        // writes.
        sendOnePacket(new ByteBuffer[] {piece.flip()}, 0, packet.clear());
        done += piece.position();
      }
    } finally {
      writing.unlock();
      packets.release(piece);
      packets.release(packet);
    }
  }

  private void send(ByteBuffer... sources) throws IOException {
    ByteBuffer packet = packets.acquire(engine.getSession().getPacketBufferSize());
    try {
      int first = 0;
      while (first < sources.length) {
        if (sources[first].hasRemaining()) {
          sendOnePacket(sources, first, packet.clear());
        } else {
          first++;
        }
      }
    } finally {
      packets.release(packet);
    }
  }

  private void sendOnePacket(ByteBuffer[] sources, int first, ByteBuffer packet)
      throws IOException {
    switch (engine.wrap(sources, first, sources.length - first, packet).getStatus()) {
      case OK -> {
        Handshake.runTasks(engine);
        stream.write(packet.flip());
      }
      case CLOSED -> throw new ClosedChannelException();
      case BUFFER_OVERFLOW, BUFFER_UNDERFLOW ->
          throw new TlsException("a packet of %s bytes is too small".formatted(packet.capacity()));
    }
  }

  @Override
  public void close() {
    stream.close();
  }
}
