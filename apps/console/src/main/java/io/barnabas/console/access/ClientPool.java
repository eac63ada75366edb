package io.barnabas.console.access;

import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Keeps the clients of the last few users between their requests. Clients are shared only by
 * requests with the same settings, which include the credentials. Thread-safe.
 */
final class ClientPool {
  /**
   * The most users whose Kafka clients are cached. It exceeds the number of concurrent requests, so
   * an idle entry can always be evicted.
   */
  static final int MAX_USERS = 16;

  static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long CONNECT_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Entry(UserClients clients, int borrowers, long usedNanos) {}

  private final World world;
  private final Monitor monitor;

  /**
   * The cached Kafka clients by their settings, least recently used first. Guarded by the monitor.
   */
  private final SequencedMap<Map<String, String>, Entry> bySettings = new LinkedHashMap<>();

  ClientPool(World world) {
    this.world = world;
    monitor = world.threads().newMonitor();
  }

  /**
   * Returns the shared Kafka clients for a route, and creates them if necessary. The caller must
   * return them with {@link #giveBack}.
   */
  UserClients borrow(Route route) {
    if (!monitor.locked(() -> bySettings.containsKey(route.settings()))) {
      requireReachable(route);
    }
    UserClients clients = monitor.locked(() -> adjustBorrowerCount(route, 1));
    closeIdle(_ -> bySettings.size() > MAX_USERS);
    return clients;
  }

  void giveBack(Route route) {
    monitor.runLocked(() -> adjustBorrowerCount(route, -1));
  }

  private UserClients adjustBorrowerCount(Route route, int change) {
    Entry old = bySettings.remove(route.settings());
    UserClients clients = old == null ? new UserClients(route) : old.clients();
    int borrowers = change + (old == null ? 0 : old.borrowers());
    bySettings.put(route.settings(), new Entry(clients, borrowers, world.clock().nanoTime()));
    return clients;
  }

  /**
   * Throws at once if the route's broker accepts no TCP connection. Kafka's clients would retry for
   * a long time and then report only a timeout.
   */
  private void requireReachable(Route route) {
    try {
      world.network().connect(route.broker(), CONNECT_LIMIT_NANOS).close();
    } catch (IOException e) {
      throw new ApiException(
          Code.UNAVAILABLE,
          ("The console cannot connect to the broker at %s:%s. It needs a listener whose advertised"
                  + " address the nodes themselves can reach, with SASL if the cluster has"
                  + " authentication.")
              .formatted(route.broker().getHostString(), route.broker().getPort()));
    }
  }

  /** Closes the clients that no request has used lately. */
  void sweep() {
    long nowNanos = world.clock().nanoTime();
    closeIdle(entry -> nowNanos - entry.usedNanos() > IDLE_NANOS);
  }

  /** Closes all clients that no request has now. */
  void closeIdle() {
    closeIdle(_ -> true);
  }

  private void closeIdle(Predicate<Entry> isDue) {
    List<UserClients> due = new ArrayList<>();
    monitor.runLocked(() -> {
      for (var entries = bySettings.values().iterator(); entries.hasNext(); ) {
        Entry entry = entries.next();
        if (entry.borrowers() == 0 && isDue.test(entry)) {
          entries.remove();
          due.add(entry.clients());
        }
      }
    });
    due.forEach(UserClients::close);
  }
}
