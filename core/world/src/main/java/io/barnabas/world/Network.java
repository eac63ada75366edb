package io.barnabas.world;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Listens on TCP ports, opens TCP connections and resolves host names. Thread-safe. */
public interface Network {
  /**
   * Binds a port and listens on it.
   *
   * @param local the address; port 0 means any free port
   * @throws java.net.BindException if the address is in use or does not belong to this machine
   */
  Listener listen(InetSocketAddress local) throws IOException;

  /**
   * Connects to a listener.
   *
   * @param remote an unresolved name is looked up, and all its addresses are tried. If none
   *     accepts, the failure is that of the first address
   * @throws java.net.UnknownHostException if the name has no address
   * @throws java.net.SocketTimeoutException if it took longer than {@code timeoutNanos}
   * @throws java.net.ConnectException if no process listens there
   */
  Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException;

  /** Whether a process accepts a connection at this address in time. */
  static boolean isListening(Network network, InetSocketAddress remote, long timeoutNanos) {
    try (var _ = network.connect(remote, timeoutNanos)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Resolves a host to all its IP addresses. The lookup may take long and blocks an operating
   * system thread, so call it on a platform thread.
   *
   * @param host a host name or a literal IP address
   * @throws UnknownHostException if the name has no address
   */
  List<InetAddress> addresses(String host) throws UnknownHostException;
}
