package io.barnabas.net.server;

import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A server's network whose reads take all that its only client has sent. The simulated network
 * splits them at random.
 *
 * @param unreadBytes the client adds to it before it sends
 */
record WholeReads(Network network, AtomicLong unreadBytes) implements Network {
  @Override
  public Listener listen(InetSocketAddress local) throws IOException {
    Listener listener = network.listen(local);
    return new Listener() {
      @Override
      public InetSocketAddress localAddress() {
        return listener.localAddress();
      }

      @Override
      public Connection accept() throws IOException {
        return whole(listener.accept());
      }

      @Override
      public void close() {
        listener.close();
      }
    };
  }

  private Connection whole(Connection connection) {
    return new ForwardingConnection(connection) {
      @Override
      public int read(ByteBuffer target) throws IOException {
        int start = target.position();
        do {
          int read = super.read(target);
          if (read < 0) {
            return read;
          }
          unreadBytes.addAndGet(-read);
        } while (target.hasRemaining() && unreadBytes.get() > 0);
        return target.position() - start;
      }
    };
  }

  @Override
  public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
    return network.connect(remote, timeoutNanos);
  }

  @Override
  public List<InetAddress> addresses(String host) throws UnknownHostException {
    return network.addresses(host);
  }
}
