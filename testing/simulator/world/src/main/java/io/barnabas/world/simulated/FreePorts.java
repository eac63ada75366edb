package io.barnabas.world.simulated;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports of 127.0.0.1 for processes that are told theirs. Each JVM has a block of its own, which it
 * holds by listening at the block's first port: another JVM's tests must not take the port of a
 * node that was killed and comes back. A port is given out again only after all others of the
 * block.
 */
public final class FreePorts {
  /**
   * Below the ports that systems give to outgoing connections. Such a connection could take a dead
   * node's port.
   */
  private static final int FIRST = 20_000;

  private static final int BLOCK = 1_000;
  private static final int BLOCKS = 12;
  private static final FreePorts OWN = new FreePorts();

  private final ServerSocket held = hold();
  private final AtomicInteger given = new AtomicInteger();

  private FreePorts() {}

  /** A port where nothing listens. */
  public static int one() {
    return several(1).getFirst();
  }

  /** Different ports where nothing listens. */
  public static List<Integer> several(int count) {
    List<Integer> free = new ArrayList<>();
    while (free.size() < count) {
      free.add(OWN.next());
    }
    return free;
  }

  private int next() {
    for (int tries = 1; tries < BLOCK; tries++) {
      int port = held.getLocalPort() + 1 + given.getAndIncrement() % (BLOCK - 1);
      try (ServerSocket socket = listen(port)) {
        return socket.getLocalPort();
      } catch (IOException e) {
        // Something else listens there.
      }
    }
    throw new IllegalStateException("all ports from " + held.getLocalPort() + " on are taken");
  }

  private static ServerSocket hold() {
    for (int block = 0; block < BLOCKS; block++) {
      try {
        return listen(FIRST + block * BLOCK);
      } catch (IOException e) {
        // Another JVM has this block.
      }
    }
    throw new IllegalStateException("too many test JVMs: each needs " + BLOCK + " ports");
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
