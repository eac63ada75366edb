package io.barnabas.net.clients;

import io.barnabas.net.Client;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.FailedConnection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Finds the row of one connection's client, and keeps it for the next request. For the connection's
 * reading thread, unless a method says otherwise.
 */
public final class ConnectionTracker {
  /** With more open clients than fit, they must not evict each other with each request. */
  private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClientTable table;
  private volatile @Nullable String clientId;
  private @Nullable Client client;
  private @Nullable TrackedClient row;
  private long connectedNanos;

  ConnectionTracker(ClientTable table) {
    this.table = table;
  }

  /** Notes a request of a client that has not authenticated yet, and so gets no row. */
  public void receivedEarly(String id) {
    clientId = ClientsQuery.keptPartOf(id);
  }

  /** Notes a request, and returns the row of its client. */
  public TrackedClient received(Client sender, String id, ApiKeys api, long nowNanos) {
    String kept = ClientsQuery.keptPartOf(id);
    TrackedClient current = row;
    if (current == null
        || !kept.equals(clientId)
        || !sender.equals(client)
        || (current.isEvicted() && nowNanos - connectedNanos >= RETURN_NANOS)) {
      close();
      current = table.connect(sender, kept, nowNanos);
      row = current;
      clientId = kept;
      client = sender;
      connectedNanos = nowNanos;
    }
    current.received(api, nowNanos);
    return current;
  }

  /**
   * Notes why the node closes the connection. Kafka's admin client sends its generated id only
   * after it has authenticated, so an empty id is unknown. For any thread.
   */
  public void failed(Client sender, FailedConnection.Cause cause, String message) {
    table.failed(sender, Optional.ofNullable(clientId).filter(id -> !id.isEmpty()), cause, message);
  }

  /** Leaves the client's row. For the last thread of the connection. */
  public void close() {
    if (row != null) {
      row.disconnected();
      row = null;
    }
  }
}
