package io.barnabas.control.membership;

import io.barnabas.world.World;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for proof that a broker's process has ended: its address refuses a connection. The kernel
 * accepts connections for a process however slow that is. Thread-safe; never waits.
 */
record PortProbe(World world) {
  private static final Logger LOG = LoggerFactory.getLogger(PortProbe.class);

  /** Within this time a living broker has usually sent its next heartbeat, and is left alone. */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * Connects after a short delay.
   *
   * @param isNeeded asked after the delay
   * @param onRefusal runs on the probe's own thread
   */
  void begin(InetSocketAddress address, BooleanSupplier isNeeded, Runnable onRefusal) {
    world
        .threads()
        .startVirtual(
            "probe-" + address.getHostString(),
            () -> {
              world.threads().sleep(DELAY_NANOS);
              if (isNeeded.getAsBoolean() && refuses(address)) {
                onRefusal.run();
              }
            });
  }

  private boolean refuses(InetSocketAddress address) {
    try (var _ = world.network().connect(address, TIMEOUT_NANOS)) {
      return false;
    } catch (ConnectException e) {
      return true;
    } catch (IOException e) {
      LOG.debug("{} cannot be reached", address, e);
      return false;
    }
  }
}
