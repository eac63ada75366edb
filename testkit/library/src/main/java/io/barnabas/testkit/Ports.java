package io.barnabas.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Reserves free ports for the life of a cluster, also while their node is down.
 *
 * <p>A socket is bound to each port, but does not listen. Linux then picks the port for no other
 * socket, refuses connections to it, and still lets the node listen there. On systems that do not
 * allow the last, the port is released at once.
 */
final class Ports implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  private final List<Socket> held = new ArrayList<>();

  /**
   * Reserves the given number of free loopback ports, and returns them. It may be called only once.
   */
  List<Integer> reserve(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      Socket socket = new Socket();
      held.add(socket);
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], 0));
    }
    List<Integer> ports = held.stream().map(Socket::getLocalPort).toList();
    if (!"Linux".equals(System.getProperty("os.name"))) {
      close();
    }
    return ports;
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : held) {
      socket.close();
    }
  }
}
