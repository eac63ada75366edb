package io.barnabas.net.clients;

import io.barnabas.net.Client;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.FailedConnection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the row of one connection's client in the table of clients, and caches it for the next
 * request. Only the connection's reading thread may use it, unless a method says otherwise.
 */
public final class ConnectionTracker {
  /**
   * The minimum time after a connection joined a row before it re-creates that row if it was
   * evicted. Otherwise, with more connected clients than fit into the table, they would evict each
   * other with every request.
   */
  private static final long MIN_REJOIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClientTable table;
  private volatile @Nullable String clientId;
  private @Nullable Client client;
  private @Nullable TrackedClient row;
  private long connectedNanos;

  ConnectionTracker(ClientTable table) {
    this.table = table;
  }

  /**
   * Remembers the client id from a request that came before authentication. An unauthenticated
   * client gets no row in the table.
   */
  public void recordUnauthenticatedRequest(String id) {
    clientId = ClientsQuery.keptPartOf(id);
  }

  /**
   * Records a request in its client's row and returns that row. Switches to another row if the
   * client's id or identity has changed.
   */
  public TrackedClient recordRequest(Client sender, String id, ApiKeys api, long nowNanos) {
    String kept = ClientsQuery.keptPartOf(id);
    TrackedClient current = row;
    if (current == null
        || !kept.equals(clientId)
        || !sender.equals(client)
        || (current.isEvicted() && nowNanos - connectedNanos >= MIN_REJOIN_DELAY_NANOS)) {
      close();
      current = table.addConnection(sender, kept, nowNanos);
      row = current;
      clientId = kept;
      client = sender;
      connectedNanos = nowNanos;
    }
    current.recordRequest(api, nowNanos);
    return current;
  }

  /**
   * Records why the node closes this connection. An empty client id counts as unknown, because
   * Kafka's admin client sends its generated id only after it has authenticated. Any thread may
   * call this.
   */
  public void recordFailure(Client sender, FailedConnection.Cause cause, String message) {
    table.recordFailedConnection(
        sender, Optional.ofNullable(clientId).filter(id -> !id.isEmpty()), cause, message);
  }

  /**
   * Removes this connection from its client's row. The connection's last running thread calls this
   * when it ends.
   */
  public void close() {
    if (row != null) {
      row.removeConnection();
      row = null;
    }
  }
}
