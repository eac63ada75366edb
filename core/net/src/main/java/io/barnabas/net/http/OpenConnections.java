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
 * The server's connections. A new one is always accepted: it replaces the least recently used
 * connection of the address that has the most. So neither idle nor slow clients keep a health check
 * out. Thread-safe.
 */
final class OpenConnections {
  private final Clock clock;
  private final int maxConnections;
  private final Mutex lock = new Mutex();

  /** Oldest first. */
  private final SequencedSet<Slot> open = new LinkedHashSet<>();

  /** One connection with its time limit. */
  final class Slot {
    private final Connection connection;
    private final InetAddress peer;
    private volatile boolean isAtWork;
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

    /** Makes this the newest connection, which is closed after this time. */
    void renew(long limitNanos) {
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

    /** A connection whose request waits for a {@link Workers worker} or has one is not replaced. */
    void setAtWork(boolean isAtWork) {
      this.isAtWork = isAtWork;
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
        replaced = leastNeeded();
      }
    } finally {
      lock.unlock();
    }
    replaced.ifPresent(Slot::close);
    return slot;
  }

  private Optional<Slot> leastNeeded() {
    List<Slot> idle = open.stream().filter(each -> !each.isAtWork).toList();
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
