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
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * A TLS connection over another connection. The first read or write runs the handshake, unless
 * {@link #ensureHandshake} has. It holds a small buffer while nothing arrives, and borrows a large
 * one to send or receive many packets with one system call. Files are read into a buffer, because
 * the kernel cannot encrypt them. Closing sends no TLS goodbye: the protocol above marks the end of
 * each message itself.
 */
public final class TlsConnection extends ForwardingConnection {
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
    reader = new PacketReader(stream, engine, packets);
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

  /** Returns the TLS session. Valid after the handshake. */
  public SSLSession session() {
    return engine.getSession();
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
    ByteBuffer piece = acquireBuffer(count);
    try {
      for (long done = 0; done < count; done += piece.limit()) {
        piece.clear().limit((int) Math.min(count - done, piece.capacity()));
        if (file.read(piece, position + done) <= 0) {
          throw new EOFException("the file ends before position " + (position + count));
        }
        write(piece.flip());
      }
    } finally {
      packets.release(piece);
    }
  }

  @Override
  public boolean supportsZeroCopy() {
    return false;
  }

  /** Borrows a large buffer if one packet cannot carry this many bytes and one is available. */
  private ByteBuffer acquireBuffer(long plainBytes) {
    ByteBuffer large = plainBytes > PacketReader.MAX_PLAIN_BYTES ? packets.tryAcquireLarge() : null;
    return large != null ? large : packets.acquire(engine.getSession().getPacketBufferSize());
  }

  private void send(ByteBuffer... sources) throws IOException {
    long plainBytes = 0;
    for (ByteBuffer source : sources) {
      plainBytes += source.remaining();
    }
    int packetBytes = engine.getSession().getPacketBufferSize();
    ByteBuffer encrypted = acquireBuffer(plainBytes);
    try {
      while (plainBytes > 0) {
        plainBytes -= encryptOnePacket(sources, encrypted);
        if (plainBytes == 0 || encrypted.remaining() < packetBytes) {
          stream.write(encrypted.flip());
          encrypted.clear();
        }
      }
    } finally {
      packets.release(encrypted);
    }
  }

  /** Adds one packet to a buffer, and returns how many bytes of the sources it carries. */
  private int encryptOnePacket(ByteBuffer[] sources, ByteBuffer encrypted) throws IOException {
    SSLEngineResult result = engine.wrap(sources, encrypted);
    return switch (result.getStatus()) {
      case OK -> {
        Handshake.runTasks(engine);
        yield result.bytesConsumed();
      }
      case CLOSED -> throw new ClosedChannelException();
      case BUFFER_OVERFLOW, BUFFER_UNDERFLOW ->
          throw new TlsException(
              "%s bytes are too few for a packet".formatted(encrypted.remaining()));
    };
  }

  @Override
  public void close() {
    stream.close();
    reader.onClosed();
  }
}
