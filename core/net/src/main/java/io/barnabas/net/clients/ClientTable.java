package io.barnabas.net.clients;

import io.barnabas.net.Client;
import io.barnabas.net.clients.TrackedClient.Usage;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.world.Clock;
import io.barnabas.world.concurrent.Mutex;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tracks the recent activity of this node's clients, one row for each. When the table is full, each
 * principal keeps an equal share, and within that each host. A host's disconnected clients are
 * evicted first, then those that only bootstrapped, then those that have been idle longest.
 * Thread-safe. A row's lock may be taken under the table's lock, but not the reverse.
 */
public final class ClientTable {
  /**
   * The table's maximum size however large the heap is. It bounds the work of a report and of an
   * eviction.
   */
  private static final long MAX_BYTES = 16L << 20;

  /**
   * The maximum heap for the list of topics of one client. The client's report must fit into a
   * response, and its JSON is five times as large.
   */
  private static final long MAX_TOPIC_BYTES = 256L << 10;

  private static final long KEEP_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final Comparator<ClientKey> KEY_ORDER =
      Comparator.comparing(ClientKey::clientId)
          .thenComparing(ClientKey::principal)
          .thenComparing(ClientKey::host)
          .thenComparing(ClientKey::listener);

  private final Clock clock;
  private final long maxRowsBytes;
  private final FailedConnections failures;
  private final Mutex lock = new Mutex();

  /**
   * The row of each client. The map is sorted instead of hashed, because clients choose their ids
   * and could provoke hash collisions.
   */
  private final Map<ClientKey, TrackedClient> rows = new TreeMap<>(KEY_ORDER);

  private long rowsBytes;

  /**
   * Creates an empty table.
   *
   * @param heapBytes the maximum heap that the table may use
   */
  public ClientTable(Clock clock, long heapBytes) {
    this.clock = clock;
    long maxBytes = Math.min(heapBytes, MAX_BYTES);
    failures = new FailedConnections(maxBytes / 8);
    maxRowsBytes = maxBytes - maxBytes / 8;
  }

  /**
   * Creates the tracker through which a new connection records its client's activity in this table.
   */
  public ConnectionTracker newConnectionTracker() {
    return new ConnectionTracker(this);
  }

  /**
   * Adds a connection to the client's row and returns the row. Creates the row if it does not
   * exist.
   */
  TrackedClient addConnection(Client client, String clientId, long nowNanos) {
    ClientKey key =
        new ClientKey(
            clientId, client.principal().toString(), client.host(), client.listenerName());
    long topicBytes = Math.min(MAX_TOPIC_BYTES, maxRowsBytes / 8);
    lock.lock();
    try {
      TrackedClient row =
          rows.computeIfAbsent(
              key, _ -> new TrackedClient(key, client, nowNanos, topicBytes, this::onRowResized));
      row.addConnection(client);
      return row;
    } finally {
      lock.unlock();
    }
  }

  void recordFailedConnection(
      Client client, Optional<String> clientId, FailedConnection.Cause cause, String message) {
    failures.add(client, clientId, cause, message, clock.nanoTime());
  }

  private void onRowResized(long moreBytes) {
    lock.lock();
    try {
      rowsBytes += moreBytes;
      if (moreBytes > 0 && rowsBytes > maxRowsBytes) {
        evictToFitLimit();
      }
    } finally {
      lock.unlock();
    }
  }

  private void evictToFitLimit() {
    long nowNanos = clock.nanoTime();
    List<Usage> best =
        evictExpiredClients(nowNanos).stream()
            .sorted(
                Comparator.comparing((Usage each) -> !each.isOpen())
                    .thenComparing(each -> !each.isPastBootstrap())
                    .thenComparingLong(each -> nowNanos - each.lastNanos()))
            .toList();
    List<Usage> byHost =
        FairShare.interleaveByOwner(
            best,
            each -> List.of(each.client().key().principal(), each.client().key().host()),
            Usage::bytes);
    List<Usage> byPrincipal =
        FairShare.interleaveByOwner(byHost, each -> each.client().key().principal(), Usage::bytes);
    FairShare.entriesToEvict(byPrincipal, Usage::bytes, maxRowsBytes).forEach(this::evict);
  }

  /**
   * Evicts the disconnected clients whose last request is more than an hour old, and returns the
   * usage of the remaining rows.
   */
  private List<Usage> evictExpiredClients(long nowNanos) {
    List<Usage> all = rows.values().stream().map(TrackedClient::usage).toList();
    all.stream()
        .filter(each -> !each.isOpen() && nowNanos - each.lastNanos() > KEEP_NANOS)
        .forEach(this::evict);
    return all.stream().filter(each -> !each.client().isEvicted()).toList();
  }

  private void evict(Usage usage) {
    rows.remove(usage.client().key());
    usage.client().evict();
  }

  /**
   * Returns reports on the clients that match the filter, sorted by client id.
   *
   * @param withPartitions whether to list the partitions that the clients fetch
   */
  public List<ClientReport> clients(Predicate<ClientKey> which, boolean withPartitions) {
    List<Usage> all = lock.locked(() -> evictExpiredClients(clock.nanoTime()));
    return all.stream()
        .map(Usage::client)
        .filter(row -> which.test(row.key()))
        .map(row -> row.report(ClockReading.of(clock), withPartitions))
        .toList();
  }

  /** The failed connections of the last hour, the newest first. */
  public List<FailedConnection> failedConnections() {
    ClockReading now = ClockReading.of(clock);
    return failures.report(now, now.nanos() - KEEP_NANOS);
  }
}
