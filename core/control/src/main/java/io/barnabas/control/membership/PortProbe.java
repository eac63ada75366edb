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
 * Looks for proof that a broker's process has ended: its address refuses a connection. The kernel
 * accepts connections for a process however slow that is. Callbacks run on the probe's own thread.
 * Thread-safe; never waits.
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
   * Connects after each of some pauses, until the address refuses.
   *
   * @param isNeeded asked after each pause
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
   * Finds the first endpoint that accepts a connection. A refusal at another one proves nothing.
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
