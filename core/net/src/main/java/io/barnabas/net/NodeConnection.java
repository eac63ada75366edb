package io.barnabas.net;

import io.barnabas.net.server.ClientServer;
import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * A connection to a listener that carries a second protocol besides Kafka's. A {@link ClientServer}
 * first authenticates the client as usual. A request with the API key {@link #HAND_OVER} then
 * transfers the connection from that server to the second protocol's handler.
 */
public final class NodeConnection extends ForwardingConnection {
  /**
   * The pseudo API key with which a client asks to switch the connection to the second protocol. It
   * is negative, so it cannot collide with Kafka's API keys.
   */
  public static final short HAND_OVER = (short) 0xBA5E;

  private final KafkaPrincipal principal;
  private final Successor successor;

  /** Set once the underlying stream has been closed or handed over to the second protocol. */
  private final AtomicBoolean isClosedOrHandedOver = new AtomicBoolean();

  public interface Successor {
    /**
     * Takes over a connection that switches from Kafka's protocol to another protocol. Runs on the
     * connection's reading thread, after the server has sent all its responses.
     *
     * @param client the client, authenticated if the listener requires that
     * @param request the bytes after the API key; valid only during the call
     * @param stream the connection, which this method must close or keep
     */
    void takeOverConnection(Client client, ByteBuffer request, Connection stream);
  }

  /**
   * Wraps a stream whose TLS handshake, if it has one, is complete.
   *
   * @param principal the client's identity, used if the listener has no SASL
   */
  public NodeConnection(Connection stream, KafkaPrincipal principal, Successor successor) {
    super(stream);
    this.principal = principal;
    this.successor = successor;
  }

  public KafkaPrincipal principal() {
    return principal;
  }

  /** Returns the connection below this one, which may have TLS. */
  public Connection stream() {
    return stream;
  }

  public static boolean isHandOver(ByteBuffer frame) {
    return frame.getShort(frame.position()) == HAND_OVER;
  }

  /**
   * Passes the underlying stream to the second protocol's handler, unless it is already closed.
   * Afterwards {@link #close} does nothing.
   */
  public void handOver(Client client, ByteBuffer frame) {
    if (isClosedOrHandedOver.compareAndSet(false, true)) {
      successor.takeOverConnection(client, frame.position(frame.position() + Short.BYTES), stream);
    }
  }

  @Override
  public void close() {
    if (isClosedOrHandedOver.compareAndSet(false, true)) {
      stream.close();
    }
  }
}
