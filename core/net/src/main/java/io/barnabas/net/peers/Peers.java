package io.barnabas.net.peers;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests to other nodes for one purpose, such as heartbeats. Each purpose has its own
 * connections, so that none waits for another. One connection to each peer takes requests; it opens
 * with the first request and closes when it is idle for long. Requests to one peer are sent in the
 * order of the calls, without waiting for replies. A late reply ends the connection only if no
 * other replies arrive. Thread-safe; never sends a request twice.
 */
public final class Peers implements AutoCloseable {
  private final World world;
  private final String purpose;
  private final PeerLimits limits;
  private final ConnectTimeouts timeouts;
  private final Monitor monitor;
  private volatile Runnable onConnectionEnd = () -> {};

  // Under the monitor.
  private final Map<InetSocketAddress, PeerConnection> connections = new HashMap<>();

  /**
   * Connections that newer ones have replaced. They accept no new requests, and only wait for their
   * outstanding responses.
   */
  private final Set<PeerConnection> replaced = new LinkedHashSet<>();

  private boolean closed;

  /**
   * Creates a sender that connects to each peer with the first request to it.
   *
   * @param purpose the prefix of the thread names, and the client id that peers see
   */
  public Peers(World world, String purpose, PeerLimits limits) {
    this.world = world;
    this.purpose = purpose;
    this.limits = limits;
    timeouts = new ConnectTimeouts(world.clock(), world.network(), limits);
    monitor = world.threads().newMonitor();
  }

  /**
   * Sends a request. Never waits.
   *
   * @param to an unresolved address, so that a peer that has moved is found
   * @param newest the newest version in which this node can write the request; the request is sent
   *     in the newest version that the peer knows too
   * @param request serialised before this method returns
   * @param timeoutMs the time limit for the reply, including the time to open the connection
   * @return the reply; or a {@link NotSentException} if nothing was sent, for example because the
   *     peer does not serve the request; or another {@link IOException} if the peer may have
   *     carried it out. A thread of the connection or the clock completes it, so callbacks must not
   *     block
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if the version lacks a field
   *     that the request sets
   */
  public CompletableFuture<ApiMessage> send(
      InetSocketAddress to, ApiKeys api, short newest, ApiMessage request, int timeoutMs) {
    return send(to, PeerExchange.of(api, newest, purpose, request), timeoutMs);
  }

  /**
   * The versions that a peer serves. Opens a connection if there is none. Never waits.
   *
   * @return completed at once if there is a connection; a {@link NotSentException} if none can be
   *     opened
   */
  public CompletableFuture<PeerVersions> versions(InetSocketAddress address) {
    monitor.lock();
    try {
      if (closed) {
        return CompletableFuture.failedFuture(new NotSentException("The node is stopping"));
      }
      return Optional.ofNullable(connections.get(address))
          .flatMap(PeerConnection::versions)
          .or(() -> open(address).versions())
          .orElseGet(
              () -> CompletableFuture.failedFuture(new NotSentException("There is no connection")));
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Starts a new connection to the peer, which replaces any existing one for new requests. The
   * caller holds the monitor.
   */
  private PeerConnection open(InetSocketAddress address) {
    PeerConnection opened = new PeerConnection(world, address, limits, timeouts);
    PeerConnection before = connections.put(address, opened);
    if (before != null) {
      replaced.add(before);
    }
    opened.start(
        "%s-%s:%s".formatted(purpose, address.getHostString(), address.getPort()),
        () -> onConnectionEnded(address, opened));
    return opened;
  }

  private CompletableFuture<ApiMessage> send(
      InetSocketAddress address, PeerExchange exchange, int timeoutMs) {
    monitor.lock();
    try {
      if (closed) {
        return CompletableFuture.failedFuture(new NotSentException("The node is stopping"));
      }
      PeerConnection present = connections.get(address);
      if ((present != null && present.offer(exchange, timeoutMs))
          || open(address).offer(exchange, timeoutMs)) {
        return exchange.reply();
      }
      // The new connection failed before this thread could queue the request on it.
      return CompletableFuture.failedFuture(
          new NotSentException(
              "%s:%s: there is no connection"
                  .formatted(address.getHostString(), address.getPort())));
    } finally {
      monitor.unlock();
    }
  }

  /** Sets the callback for the end of any connection. The connection's thread runs it. */
  public void onConnectionEnd(Runnable listener) {
    onConnectionEnd = listener;
  }

  private void onConnectionEnded(InetSocketAddress address, PeerConnection connection) {
    monitor.lock();
    try {
      connections.remove(address, connection);
      replaced.remove(connection);
    } finally {
      monitor.unlock();
    }
    onConnectionEnd.run();
  }

  /** The number of connections that are open or being opened. */
  public int connectionCount() {
    return monitor.locked(connections::size);
  }

  /**
   * Ends all connections and fails the waiting requests. Returns when the connections' threads have
   * ended, so a thread that completes a reply must not call it.
   */
  @Override
  public void close() {
    List<PeerConnection> open;
    monitor.lock();
    try {
      closed = true;
      open = new ArrayList<>(connections.values());
      open.addAll(replaced);
    } finally {
      monitor.unlock();
    }
    open.forEach(PeerConnection::close);
  }
}
