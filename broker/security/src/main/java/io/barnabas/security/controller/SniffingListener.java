package io.barnabas.security.controller;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener that detects the protocol of each new connection on a separate thread. Only
 * connections for Kafka requests are returned by {@code accept}; a sorter passes on or closes the
 * others. Thread-safe.
 */
final class SniffingListener implements Listener {
  private static final Logger LOG = LoggerFactory.getLogger(SniffingListener.class);
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long ACCEPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The maximum number of connections that await protocol detection, and also of those that await
   * {@code accept}; each holds up to 16 KiB. The oldest is closed first, so that silent clients
   * cannot lock nodes out.
   */
  private static final int MAX_WAITING = 256;

  private final World world;
  private final Optional<Listener> port;
  private final Monitor monitor;

  // The following fields are guarded by the monitor.
  private final SequencedSet<Connection> unsorted = new LinkedHashSet<>();
  private final Deque<Connection> sorted = new ArrayDeque<>();
  private Optional<IOException> failure = Optional.empty();
  private boolean closed;

  /** Decides where a connection goes. */
  interface Sorter {
    /** The connection for Kafka requests; empty if this method has passed it on or closed it. */
    Optional<Connection> sort(SniffedConnection connection) throws IOException;
  }

  /** Creates a listener without a port, which gets its connections only from {@link #sort}. */
  SniffingListener(World world) {
    this(world, Optional.empty());
  }

  private SniffingListener(World world, Optional<Listener> port) {
    this.world = world;
    this.port = port;
    monitor = world.threads().newMonitor();
  }

  /**
   * Creates a listener that accepts connections from a bound port. Closing the listener closes the
   * port.
   */
  static SniffingListener at(World world, Listener port, Sorter sorter) {
    SniffingListener listener = new SniffingListener(world, Optional.of(port));
    world.threads().startVirtual("controller-accept", () -> listener.acceptAll(port, sorter));
    return listener;
  }

  private void acceptAll(Listener from, Sorter sorter) {
    while (true) {
      try {
        sort(from.accept(), sorter);
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        monitor.update(() -> failure = Optional.of(e));
        world.threads().sleep(ACCEPT_PAUSE_NANOS);
      }
    }
  }

  /**
   * Starts a thread that detects the connection's protocol and passes it to the sorter. Does not
   * block.
   */
  void sort(Connection connection, Sorter sorter) {
    monitor.update(() -> {
      unsorted.add(connection);
      if (unsorted.size() > MAX_WAITING) {
        unsorted.removeFirst().close();
      }
    });
    world.threads().startVirtual("controller-sort", () -> sniffAndSort(connection, sorter));
  }

  private void sniffAndSort(Connection connection, Sorter sorter) {
    Clock.Timer timer = world.clock().schedule(LIMIT_NANOS, connection::close);
    try {
      sorter.sort(SniffedConnection.of(connection)).ifPresent(this::add);
    } catch (IOException e) {
      LOG.debug("A connection ended before its first request", e);
      connection.close();
    } finally {
      timer.cancel();
      monitor.update(() -> unsorted.remove(connection));
    }
  }

  private void add(Connection connection) {
    monitor.update(() -> {
      sorted.add(connection);
      if (closed || sorted.size() > MAX_WAITING) {
        sorted.remove().close();
      }
    });
  }

  @Override
  public InetSocketAddress localAddress() {
    return port.map(Listener::localAddress).orElseGet(() -> new InetSocketAddress(0));
  }

  @Override
  public Connection accept() throws IOException {
    monitor.lock();
    try {
      while (sorted.isEmpty() && failure.isEmpty() && !closed) {
        monitor.await();
      }
      if (!sorted.isEmpty()) {
        return sorted.remove();
      }
      IOException why = closed ? new ClosedChannelException() : failure.orElseThrow();
      failure = Optional.empty();
      throw why;
    } finally {
      monitor.unlock();
    }
  }

  @Override
  public void close() {
    port.ifPresent(Listener::close);
    monitor.update(() -> {
      closed = true;
      unsorted.forEach(Connection::close);
      sorted.forEach(Connection::close);
      sorted.clear();
    });
  }
}
