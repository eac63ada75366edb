package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS handshake of one connection. For one thread. */
final class Handshake {
  private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

  private final Connection stream;
  private final SSLEngine engine;
  private final PacketReader reader;
  private final TlsPacketBuffers packets;
  private final Handshakes all;
  private final long limitNanos;

  Handshake(
      Connection stream,
      SSLEngine engine,
      PacketReader reader,
      TlsPacketBuffers packets,
      Handshakes all,
      long limitNanos) {
    this.stream = stream;
    this.engine = engine;
    this.reader = reader;
    this.packets = packets;
    this.all = all;
    this.limitNanos = limitNanos;
  }

  /** Runs the handshake. The connection must be closed if this fails. */
  void run() throws IOException {
    all.begin(stream, limitNanos);
    boolean inTime = false;
    try {
      exchangePacketsUntilFinished();
      inTime = all.end(stream);
    } catch (SSLException e) {
      sendFailureAlert();
      if (all.end(stream)) {
        throw new TlsException("no TLS with it: " + reason(e), e, reader.beganWithZero());
      }
    } catch (IOException e) {
      // Rethrow only if the handshake was still registered. Otherwise its time limit closed the
      // connection, which is reported below.
      if (all.end(stream)) {
        throw e;
      }
    } finally {
      all.end(stream);
    }
    if (!inTime) {
      // The message omits the time limit, which differs in each attempt, so that a repeated failure
      // is logged only once.
      throw new TlsException(
          "no TLS with it: its part of the handshake did not come in time, or too many others began"
              + " one");
    }
  }

  /**
   * Returns the reason for a failed handshake, for the log. It names an expired certificate
   * explicitly, because the JDK's message says only that a validity check failed.
   */
  private static String reason(SSLException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        return "its certificate has expired (%s)".formatted(cause.getMessage());
      }
    }
    return String.valueOf(failure.getMessage());
  }

  private void exchangePacketsUntilFinished() throws IOException {
    engine.beginHandshake();
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> runTasks(engine);
        case NEED_WRAP -> send();
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> receive();
        case FINISHED, NOT_HANDSHAKING -> {
          return;
        }
      }
    }
  }

  /**
   * Runs the TLS engine's delegated tasks on the current thread. That blocks no other connection,
   * because each has its own thread.
   */
  static void runTasks(SSLEngine engine) {
    if (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      for (Runnable task = engine.getDelegatedTask();
          task != null;
          task = engine.getDelegatedTask()) {
        task.run();
      }
    }
  }

  private void receive() throws IOException {
    if (!reader.readHandshakePacket()) {
      if (reader.hasReceivedNothing()) {
        throw new SocketException("it has said nothing");
      }
      throw new SSLException("it ended the connection within the handshake");
    }
  }

  private void send() throws IOException {
    ByteBuffer packet = packets.acquire(engine.getSession().getPacketBufferSize());
    try {
      switch (engine.wrap(ByteBuffer.allocate(0), packet).getStatus()) {
        case OK, CLOSED -> stream.write(packet.flip());
        case BUFFER_OVERFLOW, BUFFER_UNDERFLOW ->
            throw new SSLException("a packet of the handshake is too large");
      }
    } finally {
      packets.release(packet);
    }
  }

  /**
   * Tries to send the peer the TLS alert that says why the handshake failed, within the handshake's
   * time limit.
   */
  private void sendFailureAlert() {
    try {
      if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
        send();
      }
    } catch (IOException e) {
      LOG.debug(
          "The reason for the failed TLS handshake could not be sent to {}",
          stream.remoteAddress(),
          e);
    }
  }
}
