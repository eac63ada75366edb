package io.barnabas.world.real;

import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Implements {@link Network} with the JDK's TCP sockets. */
final class RealNetwork implements Network {
  /**
   * The number of connections that the kernel queues until they are accepted. The kernel may have a
   * lower limit.
   */
  private static final int BACKLOG = 1024;

  @Override
  public Listener listen(InetSocketAddress local) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      // Without this option, a restart would fail until the connections of the previous process
      // have timed out.
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.bind(local, BACKLOG);
      return new RealListener(
          channel, (InetSocketAddress) channel.getLocalAddress(), new ReentrantLock());
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
    List<InetSocketAddress> targets =
        remote.isUnresolved()
            ? addresses(remote.getHostString()).stream()
                .map(address -> new InetSocketAddress(address, remote.getPort()))
                .toList()
            : List.of(remote);
    SocketChannel channel = RealConnector.toAnyOf(targets, timeoutNanos);
    try {
      return new RealConnection(channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public List<InetAddress> addresses(String host) throws UnknownHostException {
    return List.of(InetAddress.getAllByName(host));
  }

  private record RealListener(
      ServerSocketChannel channel, InetSocketAddress localAddress, Lock accepting)
      implements Listener {
    @Override
    public Connection accept() throws IOException {
      SocketChannel accepted;
      accepting.lock();
      try {
        accepted = channel.accept();
      } finally {
        accepting.unlock();
      }
      try {
        return new RealConnection(accepted);
      } catch (IOException | RuntimeException e) {
        accepted.close();
        throw e;
      }
    }

    @Override
    public void close() {
      RealConnection.closeQuietly(channel);
      awaitAccept();
    }

    /**
     * Waits until no thread is in {@code accept}, because the JDK frees a closed port only when
     * that call has returned.
     */
    @SuppressWarnings("LockNotBeforeTry") // Only the wait for the lock matters.
    private void awaitAccept() {
      accepting.lock();
      accepting.unlock();
    }
  }
}
