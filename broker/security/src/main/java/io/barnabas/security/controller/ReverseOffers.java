package io.barnabas.security.controller;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an idle connection open to each controller that cannot connect to this broker. See {@link
 * ReverseConnections} for the other side. Thread-safe.
 */
final class ReverseOffers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReverseOffers.class);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long the broker keeps an unused reverse connection. The controller closes it sooner, unless
   * the controller's machine has failed.
   */
  private static final long IDLE_NANOS =
      ReverseConnections.IDLE_NANOS + TimeUnit.SECONDS.toNanos(2);

  private final World world;
  private final Dial dial;
  private final Consumer<ControllerDialer.Admitted> used;
  private final Signal signal;

  interface Dial {
    ControllerDialer.Admitted open(InetSocketAddress controller) throws IOException;
  }

  /**
   * Creates the component without opening connections.
   *
   * @param used receives each connection that a controller begins to use; must not block
   */
  ReverseOffers(World world, Dial dial, Consumer<ControllerDialer.Admitted> used) {
    this.world = world;
    this.dial = dial;
    this.used = used;
    signal = new Signal(world);
  }

  /**
   * Starts a thread that keeps one idle connection open to each supplied controller. The set is
   * polled, and may change.
   */
  void start(Supplier<Set<InetSocketAddress>> controllers) {
    world.threads().startVirtual("reverse-offers", () -> maintainConnections(controllers));
  }

  private void maintainConnections(Supplier<Set<InetSocketAddress>> controllers) {
    Map<InetSocketAddress, OfferLoop> lines = new HashMap<>();
    do {
      Set<InetSocketAddress> wanted = controllers.get();
      lines.values().stream()
          .filter(line -> !wanted.contains(line.controller))
          .forEach(OfferLoop::close);
      lines.keySet().retainAll(wanted);
      wanted.forEach(address -> lines.computeIfAbsent(address, this::startOffering));
    } while (signal.sleepUnlessClosed(POLL_INTERVAL_NANOS));
    lines.values().forEach(OfferLoop::close);
  }

  private OfferLoop startOffering(InetSocketAddress controller) {
    OfferLoop line = new OfferLoop(controller);
    world.threads().startVirtual("reverse-offer", line::run);
    return line;
  }

  @Override
  public void close() {
    signal.close();
  }

  /**
   * Keeps one idle reverse connection open to one controller, and replaces it whenever it is used
   * or closed.
   */
  private final class OfferLoop {
    private final InetSocketAddress controller;
    private final Signal end = new Signal(world);
    private volatile @Nullable Connection idle;

    OfferLoop(InetSocketAddress controller) {
      this.controller = controller;
    }

    void run() {
      long pauseNanos = 0;
      while (end.sleepUnlessClosed(pauseNanos)) {
        try {
          pauseNanos = offer(dial.open(controller)) ? 0 : MIN_PAUSE_NANOS;
        } catch (IOException e) {
          LOG.debug("No reverse connection to {}", controller, e);
          pauseNanos = Math.clamp(2 * pauseNanos, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
        }
      }
    }

    /**
     * Waits for the controller to use an idle connection, and then passes it on to be served.
     * Returns false if the connection closed or expired first.
     */
    private boolean offer(ControllerDialer.Admitted admitted) {
      Connection connection = admitted.connection();
      idle = connection;
      Clock.Timer timer =
          world.clock().schedule(end.isClosed() ? 0 : IDLE_NANOS, connection::close);
      try {
        connection.write(Connection.fill(connection, ByteBuffer.allocate(1)));
      } catch (IOException e) {
        LOG.debug("An idle connection to {} has ended", controller, e);
        connection.close();
        return false;
      } finally {
        timer.cancel();
        idle = null;
      }
      used.accept(admitted);
      return true;
    }

    void close() {
      end.close();
      Connection current = idle;
      if (current != null) {
        current.close();
      }
    }
  }
}
