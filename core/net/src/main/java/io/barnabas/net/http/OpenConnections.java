package io.barnabas.net.http;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the HTTP server's open connections. A new connection is always accepted: at the limit it
 * replaces the least recently used connection of the address that has the most. So neither idle nor
 * slow clients can keep a health check out. Thread-safe.
 */
final class OpenConnections {
  private final Clock clock;
  private final int maxConnections;
  private final Mutex lock = new Mutex();

  /** The open connections, the least recently used first. */
  private final SequencedSet<Slot> open = new LinkedHashSet<>();

  /** One open HTTP connection, with the timer that closes it at its deadline. */
  final class Slot {
    private final Connection connection;
    private final InetAddress peer;
    private volatile boolean isEvictionProtected;
    private volatile Clock.@Nullable Timer limit;
    private volatile OptionalLong blockedSinceNanos = OptionalLong.empty();

    private Slot(Connection connection) {
      this.connection = connection;
      peer = connection.remoteAddress().getAddress();
    }

    Connection connection() {
      return connection;
    }

    int read(ByteBuffer target) throws IOException {
      blockedSinceNanos = OptionalLong.of(clock.nanoTime());
      try {
        return connection.read(target);
      } finally {
        blockedSinceNanos = OptionalLong.empty();
      }
    }

    void write(ByteBuffer... sources) throws IOException {
      blockedSinceNanos = OptionalLong.of(clock.nanoTime());
      try {
        connection.write(sources);
      } finally {
        blockedSinceNanos = OptionalLong.empty();
      }
    }

    /** For how long the present read or write has waited for the client; 0 if there is none. */
    long blockedNanos() {
      OptionalLong since = blockedSinceNanos;
      return since.isPresent() ? clock.nanoTime() - since.getAsLong() : 0;
    }

    /**
     * Sets the connection to be closed after the given time from now, and marks it as the most
     * recently used.
     */
    void resetDeadline(long limitNanos) {
      cancelLimit();
      limit = clock.schedule(limitNanos, connection::close);
      lock.lock();
      try {
        if (open.contains(this)) {
          open.addLast(this);
        }
      } finally {
        lock.unlock();
      }
    }

    /**
     * Protects the connection from being replaced by a new one, or ends that protection. It is
     * protected while its request waits for or runs on a {@link Workers worker}.
     */
    void setEvictionProtected(boolean isAtWork) {
      this.isEvictionProtected = isAtWork;
    }

    private void cancelLimit() {
      Clock.Timer timer = limit;
      if (timer != null) {
        timer.cancel();
      }
    }

    void close() {
      cancelLimit();
      connection.close();
      lock.runLocked(() -> open.remove(this));
    }
  }

  OpenConnections(Clock clock, int maxConnections) {
    this.maxConnections = maxConnections;
    this.clock = clock;
  }

  Slot add(Connection connection) {
    Slot slot = new Slot(connection);
    Optional<Slot> replaced = Optional.empty();
    lock.lock();
    try {
      open.add(slot);
      if (open.size() > maxConnections) {
        replaced = chooseConnectionToEvict();
      }
    } finally {
      lock.unlock();
    }
    replaced.ifPresent(Slot::close);
    return slot;
  }

  private Optional<Slot> chooseConnectionToEvict() {
    List<Slot> idle = open.stream().filter(each -> !each.isEvictionProtected).toList();
    Map<InetAddress, Integer> counts = new HashMap<>();
    idle.forEach(each -> counts.merge(each.peer, 1, Integer::sum));
    int most = counts.values().stream().reduce(0, Math::max);
    return idle.stream().filter(each -> counts.getOrDefault(each.peer, 0) == most).findFirst();
  }

  void closeAll() {
    List<Slot> all = lock.locked(() -> new ArrayList<>(open));
    all.forEach(Slot::close);
  }
}
