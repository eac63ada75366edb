package io.barnabas.bench.client;

import io.barnabas.harness.TlsStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import javax.net.ssl.SSLSocket;

/**
 * A blocking TLS connection. The JDK's channels over streams would send packets of half the size
 * that Kafka's clients send. One thread may read while another writes.
 */
final class TlsChannel implements ByteChannel {
  private static final int RECEIVE_BYTES = 16 * 1024;

  private final SSLSocket socket;
  private final byte[] received = new byte[RECEIVE_BYTES];
  private byte[] sent = {};

  /** Connects, and checks the broker's certificate. */
  TlsChannel(Endpoint broker) throws IOException {
    socket =
        (SSLSocket)
            TlsStores.sockets(broker.trust())
                .createSocket(broker.address().getAddress(), broker.address().getPort());
    socket.setTcpNoDelay(true);
    socket.startHandshake();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int count =
        socket.getInputStream().read(received, 0, Math.min(received.length, target.remaining()));
    if (count > 0) {
      target.put(received, 0, count);
    }
    return count;
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    int count = source.remaining();
    if (sent.length < count) {
      sent = new byte[count];
    }
    source.get(sent, 0, count);
    socket.getOutputStream().write(sent, 0, count);
    return count;
  }

  @Override
  public boolean isOpen() {
    return !socket.isClosed();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
