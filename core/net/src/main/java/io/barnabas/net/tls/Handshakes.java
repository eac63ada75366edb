package io.barnabas.net.tls;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The handshakes under way. Each has a time limit. If there are too many, the oldest is closed: a
 * working client finishes within milliseconds, so the oldest is most likely stuck. Thread-safe.
 */
final class Handshakes {
  private static final Clock.Timer NO_TIMER = () -> {};

  private final World world;
  private final int limit;
  private final Mutex lock = new Mutex();
  private final Map<Connection, Clock.Timer> underWay = new LinkedHashMap<>();

  /**
   * Creates an empty registry of TLS handshakes.
   *
   * @param limit the maximum number of concurrent handshakes, at least 1
   */
  Handshakes(World world, int limit) {
    this.world = world;
    this.limit = limit;
  }

  /**
   * Registers a handshake that begins.
   *
   * @param stream closed if the handshake takes too long or is the oldest of too many
   */
  void begin(Connection stream, long limitNanos) {
    // Registered before the timer is set, as the timer may fire at once and must find the
    // handshake.
    Connection oldest = add(stream);
    Clock.Timer timer = world.clock().schedule(limitNanos, () -> abortHandshake(stream));
    lock.runLocked(() -> underWay.replace(stream, timer));
    if (oldest != null) {
      abortHandshake(oldest);
    }
  }

  /** Registers the handshake. Returns the oldest one if there are too many now. */
  private @Nullable Connection add(Connection stream) {
    lock.lock();
    try {
      underWay.put(stream, NO_TIMER);
      return underWay.size() > limit ? underWay.keySet().iterator().next() : null;
    } finally {
      lock.unlock();
    }
  }

  private void abortHandshake(Connection stream) {
    if (unregister(stream)) {
      stream.close();
    }
  }

  /**
   * Unregisters a handshake that has ended, and cancels its timer.
   *
   * @return false if it was already unregistered, for example after a timeout
   */
  boolean end(Connection stream) {
    return unregister(stream);
  }

  private boolean unregister(Connection stream) {
    Clock.Timer timer;
    lock.lock();
    try {
      timer = underWay.remove(stream);
    } finally {
      lock.unlock();
    }
    if (timer != null) {
      timer.cancel();
    }
    return timer != null;
  }
}
