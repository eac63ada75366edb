package io.barnabas.security.controller;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The idle connections that brokers have opened to this controller, so that it can reach them
 * without a port of theirs. One byte in each direction begins the use of one, and the broker then
 * opens the next ({@link ReverseOffers}). Thread-safe.
 */
public final class ReverseConnections implements AutoCloseable {
  /** An unused connection is closed after this time, because its broker may have vanished. */
  static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(ReverseConnections.class);
  private static final int MAX_IDLE = 1_024;

  /**
   * The time within which a running broker is expected to replace a used or expired reverse
   * connection.
   */
  private static final long REPLACEMENT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Idle(String host, Connection connection) {
    /**
     * Returns whether this connection goes to the wanted host. A host name without a directory ID
     * matches the node with any directory ID.
     */
    boolean leadsTo(String wanted) {
      return host.equals(wanted) || host.endsWith("." + wanted);
    }
  }

  private final Clock clock;
  private final Monitor monitor;

  /** The unused reverse connections, oldest first. Guarded by the monitor. */
  private final List<Idle> idle = new ArrayList<>();

  /**
   * The connections that were just used or have just expired, whose replacements are worth waiting
   * for. Guarded by the monitor.
   */
  private final List<Idle> beingReplaced = new ArrayList<>();

  ReverseConnections(World world) {
    clock = world.clock();
    monitor = world.threads().newMonitor();
  }

  /** The address in the quorum of a broker without a controller listener. */
  public static InetSocketAddress address(int nodeId, UUID directoryId) {
    InetSocketAddress node = ControllerEndpoints.reverseConnectionAddress(nodeId);
    return InetSocketAddress.createUnresolved(
        directoryId + "." + node.getHostString(), node.getPort());
  }

  /** Stores an authenticated broker's reverse connection until it is used or expires. */
  void add(ConnectionHandOver from, Connection connection) {
    Idle added = new Idle(address(from.nodeId(), from.directoryId()).getHostString(), connection);
    monitor.lock();
    try {
      idle.add(added);
      if (idle.size() > MAX_IDLE) {
        idle.removeFirst().connection().close();
      }
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    var _ = clock.schedule(IDLE_NANOS, () -> expire(added));
  }

  private void expire(Idle old) {
    if (remove(old)) {
      old.connection().close();
    }
  }

  /**
   * Removes a connection from the idle list and marks it as awaiting replacement. Returns false if
   * it was no longer idle.
   */
  private boolean remove(Idle one) {
    monitor.lock();
    try {
      if (!idle.remove(one)) {
        return false;
      }
      beingReplaced.add(one);
      var _ = clock.schedule(REPLACEMENT_NANOS, () -> stopAwaitingReplacement(one));
      return true;
    } finally {
      monitor.unlock();
    }
  }

  private void stopAwaitingReplacement(Idle former) {
    monitor.update(() -> beingReplaced.remove(former));
  }

  /**
   * Takes and activates one of the broker's idle reverse connections. Fails at once if the broker
   * has none and has had none recently.
   */
  Connection connect(InetSocketAddress broker, long timeoutNanos) throws IOException {
    long deadlineNanos = clock.nanoTime() + timeoutNanos;
    while (true) {
      Idle taken = takeIdleConnection(broker.getHostString(), deadlineNanos);
      Connection connection = taken.connection();
      Clock.Timer timer =
          clock.schedule(Math.max(0, deadlineNanos - clock.nanoTime()), connection::close);
      try {
        connection.write(ByteBuffer.allocate(1));
        Connection.fill(connection, ByteBuffer.allocate(1));
        return connection;
      } catch (IOException e) {
        LOG.debug("An idle connection of {} has ended", broker, e);
        connection.close();
        stopAwaitingReplacement(taken);
      } finally {
        timer.cancel();
      }
    }
  }

  private Idle takeIdleConnection(String host, long deadlineNanos) throws NoRouteToHostException {
    monitor.lock();
    try {
      while (deadlineNanos - clock.nanoTime() > 0) {
        Optional<Idle> newest = idle.reversed().stream().filter(i -> i.leadsTo(host)).findFirst();
        if (newest.isPresent() && remove(newest.get())) {
          return newest.get();
        }
        if (beingReplaced.stream().noneMatch(former -> former.leadsTo(host))) {
          break;
        }
        monitor.awaitUntil(deadlineNanos);
      }
      throw new NoRouteToHostException("the broker has not connected to this controller");
    } finally {
      monitor.unlock();
    }
  }

  @Override
  public void close() {
    monitor.lock();
    try {
      idle.forEach(each -> each.connection().close());
      idle.clear();
    } finally {
      monitor.unlock();
    }
  }
}
