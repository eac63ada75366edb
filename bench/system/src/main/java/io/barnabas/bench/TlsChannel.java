package io.barnabas.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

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
            context(broker.trust())
                .getSocketFactory()
                .createSocket(broker.address().getAddress(), broker.address().getPort());
    socket.setTcpNoDelay(true);
    socket.startHandshake();
  }

  private static SSLContext context(Map<String, String> trust) throws IOException {
    Path file = Path.of(Objects.requireNonNull(trust.get("ssl.truststore.location")));
    String password = Objects.requireNonNull(trust.get("ssl.truststore.password"));
    try {
      TrustManagerFactory trusted =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trusted.init(KeyStore.getInstance(file.toFile(), password.toCharArray()));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trusted.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("the trust store " + file + " cannot be used", e);
    }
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
