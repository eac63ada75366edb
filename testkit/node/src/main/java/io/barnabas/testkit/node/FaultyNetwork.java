package io.barnabas.testkit.node;

import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import io.barnabas.world.Listener;
import io.barnabas.world.Monitor;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A node's network, whose connections can be cut and delayed. Thread-safe. */
final class FaultyNetwork implements Network {
  private final World real;
  private final int clientPort;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final Monitor delays;
  private volatile boolean cutsClients;
  private volatile boolean cutsNodes;
  private volatile long delayNanos;

  FaultyNetwork(World real, int clientPort) {
    this.real = real;
    this.clientPort = clientPort;
    delays = real.threads().newMonitor();
  }

  void cutClients() {
    cutsClients = true;
    links.forEach(Link::closeIfCut);
  }

  void isolate() {
    cutsNodes = true;
    cutClients();
  }

  /** Holds up each write to a client. Also changes the delay of the writes that are waiting. */
  void delay(long nanos) {
    delays.update(() -> delayNanos = nanos);
  }

  void heal() {
    cutsClients = false;
    cutsNodes = false;
    delay(0);
  }

  @Override
  public Listener listen(InetSocketAddress local) throws IOException {
    Listener listener = real.network().listen(local);
    return new Listener() {
      @Override
      public InetSocketAddress localAddress() {
        return listener.localAddress();
      }

      @Override
      public Connection accept() throws IOException {
        while (true) {
          Link link = new Link(listener.accept(), local.getPort() == clientPort);
          if (admit(link)) {
            return link;
          }
        }
      }

      @Override
      public void close() {
        listener.close();
      }
    };
  }

  @Override
  public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
    Link link = new Link(real.network().connect(remote, timeoutNanos), false);
    if (!admit(link)) {
      throw new NoRouteToHostException("the test has isolated this node");
    }
    return link;
  }

  /**
   * Registers a new connection, and closes it and returns false if such connections are currently
   * cut. It is registered first, so that a concurrent cut cannot miss it.
   */
  private boolean admit(Link link) {
    links.add(link);
    return !link.closeIfCut();
  }

  @Override
  public List<InetAddress> addresses(String host) throws UnknownHostException {
    return real.network().addresses(host);
  }

  private final class Link extends ForwardingConnection {
    private final boolean isOfClient;

    Link(Connection stream, boolean isOfClient) {
      super(stream);
      this.isOfClient = isOfClient;
    }

    boolean closeIfCut() {
      boolean isCut = isOfClient ? cutsClients : cutsNodes;
      if (isCut) {
        close();
      }
      return isCut;
    }

    @Override
    public void write(ByteBuffer... sources) throws IOException {
      if (isOfClient && delayNanos > 0) {
        delays.runLocked(this::awaitDelay);
      }
      super.write(sources);
    }

    private void awaitDelay() {
      long beganNanos = real.clock().nanoTime();
      while (links.contains(this) && real.clock().nanoTime() - beganNanos < delayNanos) {
        delays.awaitUntil(beganNanos + delayNanos);
      }
    }

    @Override
    public void close() {
      delays.update(() -> links.remove(this));
      super.close();
    }
  }
}
