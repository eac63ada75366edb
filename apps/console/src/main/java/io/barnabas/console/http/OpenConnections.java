package io.barnabas.console.http;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The server's connections. There is always room for a new one: it replaces the connection whose
 * last request is the oldest. So neither idle nor slow clients keep a health check out.
 * Thread-safe.
 */
final class OpenConnections {
  static final int MAX_CONNECTIONS = 128;

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  /** Oldest first. */
  private final SequencedSet<Slot> open = new LinkedHashSet<>();

  /** One connection with its time limit. */
  final class Slot {
    private final Connection connection;
    private volatile boolean isAtWork;
    private volatile Clock.@Nullable Timer limit;

    private Slot(Connection connection) {
      this.connection = connection;
    }

    Connection connection() {
      return connection;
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
      lock.lock();
      try {
        open.remove(this);
      } finally {
        lock.unlock();
      }
    }
  }

  OpenConnections(Clock clock) {
    this.clock = clock;
  }

  Slot add(Connection connection) {
    Slot slot = new Slot(connection);
    Optional<Slot> replaced = Optional.empty();
    lock.lock();
    try {
      open.add(slot);
      if (open.size() > MAX_CONNECTIONS) {
        replaced = open.stream().filter(each -> !each.isAtWork).findFirst();
      }
    } finally {
      lock.unlock();
    }
    replaced.ifPresent(Slot::close);
    return slot;
  }

  void closeAll() {
    List<Slot> all;
    lock.lock();
    try {
      all = new ArrayList<>(open);
    } finally {
      lock.unlock();
    }
    all.forEach(Slot::close);
  }
}
