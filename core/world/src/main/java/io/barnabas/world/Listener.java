package io.barnabas.world;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;

/** A bound port that accepts connections. */
public interface Listener extends Closeable {
  /**
   * Returns the bound address. If port 0 was requested, it has the port that the operating system
   * chose.
   */
  InetSocketAddress localAddress();

  /**
   * Waits for the next connection.
   *
   * @throws java.nio.channels.ClosedChannelException once the listener is closed
   * @throws IOException if one connection could not be accepted, such as with too many open files;
   *     the listener still works
   */
  Connection accept() throws IOException;

  /**
   * Frees the port before it returns. A thread in {@link #accept} gets a {@code
   * ClosedChannelException}.
   */
  @Override
  void close();
}
