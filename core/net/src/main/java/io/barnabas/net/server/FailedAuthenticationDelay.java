package io.barnabas.net.server;

import io.barnabas.net.memory.RequestMemory;
import io.barnabas.world.World;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delays authentication failures, so that passwords cannot be tried fast. A refused client often
 * connects again at once, and each try costs the node a connection. So refusals wait longer while
 * there are many. An authentication that succeeds never waits. Thread-safe.
 */
final class FailedAuthenticationDelay {
  /** Kafka's default. */
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Clients must still get the refusal before they give up, and a stop waits for it. */
  private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time between two refusals of the node. The longest wait may shorten it. */
  private static final long BETWEEN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private final World world;
  private final AtomicLong lastDueNanos;

  FailedAuthenticationDelay(World world) {
    this.world = world;
    lastDueNanos = new AtomicLong(world.clock().nanoTime());
  }

  /** Waits until the refusal of a request of this length may be sent. */
  void await(int requestBytes) {
    if (Integer.BYTES + requestBytes > RequestMemory.SMALL_BYTES) {
      // A long request holds a place in an UnauthenticatedShare, for which others may wait.
      world.threads().sleep(LEAST_NANOS);
      return;
    }
    long nowNanos = world.clock().nanoTime();
    long dueNanos =
        lastDueNanos.updateAndGet(last ->
            nowNanos + Math.clamp(last + BETWEEN_NANOS - nowNanos, LEAST_NANOS, MOST_NANOS));
    world.threads().sleep(dueNanos - nowNanos);
  }
}
