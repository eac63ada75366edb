package io.barnabas.net.server;

import io.barnabas.net.memory.RequestMemory;
import io.barnabas.world.World;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delays the responses to failed authentications, so that passwords cannot be guessed quickly. A
 * rejected client often reconnects at once, and each attempt costs the node a connection, so the
 * delay grows while there are many failures. A successful authentication is never delayed.
 * Thread-safe.
 */
final class FailedAuthenticationDelay {
  /**
   * The minimum delay before a client is told that its authentication failed. This is Kafka's
   * default.
   */
  private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The maximum delay before a client is told that its authentication failed. The client must get
   * the error before it times out, and a shutdown waits for the delay.
   */
  private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The spacing between the responses to failed authentications across the whole node, unless that
   * would exceed the maximum delay.
   */
  private static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private final World world;
  private final AtomicLong lastDueNanos;

  FailedAuthenticationDelay(World world) {
    this.world = world;
    lastDueNanos = new AtomicLong(world.clock().nanoTime());
  }

  /**
   * Sleeps until the error response to a failed authentication may be sent. A large request gets
   * only the minimum delay.
   */
  void await(int requestBytes) {
    if (Integer.BYTES + requestBytes > RequestMemory.SMALL_BYTES) {
      // A large request holds a permit of an UnauthenticatedShare, for which other clients may be
      // waiting.
      world.threads().sleep(MIN_DELAY_NANOS);
      return;
    }
    long nowNanos = world.clock().nanoTime();
    long dueNanos =
        lastDueNanos.updateAndGet(last ->
            nowNanos
                + Math.clamp(last + SPACING_NANOS - nowNanos, MIN_DELAY_NANOS, MAX_DELAY_NANOS));
    world.threads().sleep(dueNanos - nowNanos);
  }
}
