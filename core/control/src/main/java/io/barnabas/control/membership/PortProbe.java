package io.barnabas.control.membership;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to a broker's port to find out whether its process has ended. Only a refused connection
 * proves that, because the kernel accepts connections for a process however slow the process is.
 * Callbacks run on the probe's own thread. Thread-safe; never blocks.
 */
record PortProbe(World world) {
  private static final Logger LOG = LoggerFactory.getLogger(PortProbe.class);

  private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private enum Outcome {
    ACCEPTED,
    REFUSED,
    UNREACHABLE
  }

  /**
   * In the background, connects to the address after each of the pauses, and runs the callback at
   * the first refused connection.
   *
   * @param isNeeded checked after each pause; the connection attempt is skipped if it returns false
   */
  void findRefusal(
      InetSocketAddress address,
      List<Integer> pausesMs,
      BooleanSupplier isNeeded,
      Runnable onRefusal) {
    start(() -> {
      for (int pauseMs : pausesMs) {
        world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        if (isNeeded.getAsBoolean() && connect(address) == Outcome.REFUSED) {
          onRefusal.run();
          return;
        }
      }
    });
  }

  /**
   * In the background, finds the first endpoint that accepts a connection, and passes its address
   * to the callback. Only a later refusal at that address proves that the broker has ended.
   */
  void findAccepting(List<Endpoint> endpoints, Consumer<InetSocketAddress> onFound) {
    start(() -> {
      for (Endpoint each : endpoints) {
        InetSocketAddress address = InetSocketAddress.createUnresolved(each.host(), each.port());
        if (connect(address) == Outcome.ACCEPTED) {
          onFound.accept(address);
          return;
        }
      }
    });
  }

  private void start(Runnable body) {
    world.threads().startVirtual("port-probe", body);
  }

  private Outcome connect(InetSocketAddress address) {
    try (var _ = world.network().connect(address, TIMEOUT_NANOS)) {
      return Outcome.ACCEPTED;
    } catch (ConnectException e) {
      return Outcome.REFUSED;
    } catch (IOException e) {
      LOG.debug("{} cannot be reached", address, e);
      return Outcome.UNREACHABLE;
    }
  }
}
