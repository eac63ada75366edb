package io.barnabas.net;

import io.barnabas.net.server.ClientServer;
import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * A connection at a listener that also carries another protocol. A {@link ClientServer}
 * authenticates its client as any other. Then a request with {@link #HAND_OVER} as its API key
 * takes the connection away from that server.
 */
public final class NodeConnection extends ForwardingConnection {
  /** Kafka's API keys are not negative. */
  public static final short HAND_OVER = (short) 0xBA5E;

  private final KafkaPrincipal principal;
  private final Successor successor;

  /** Whether the stream is closed or handed over. */
  private final AtomicBoolean over = new AtomicBoolean();

  public interface Successor {
    /**
     * Runs on the connection's reading thread. The server has sent all its responses.
     *
     * @param client is authenticated, as far as the listener asks for that
     * @param request what follows the API key; valid during the call
     * @param stream this method must close it or keep it
     */
    void take(Client client, ByteBuffer request, Connection stream);
  }

  /**
   * Wraps a stream whose TLS handshake is done, if it has one.
   *
   * @param principal counts if the listener has no SASL
   */
  public NodeConnection(Connection stream, KafkaPrincipal principal, Successor successor) {
    super(stream);
    this.principal = principal;
    this.successor = successor;
  }

  public KafkaPrincipal principal() {
    return principal;
  }

  public static boolean isHandOver(ByteBuffer frame) {
    return frame.getShort(frame.position()) == HAND_OVER;
  }

  /** From now on {@link #close} does nothing. */
  public void handOver(Client client, ByteBuffer frame) {
    if (over.compareAndSet(false, true)) {
      successor.take(client, frame.position(frame.position() + Short.BYTES), stream);
    }
  }

  @Override
  public void close() {
    if (over.compareAndSet(false, true)) {
      stream.close();
    }
  }
}
