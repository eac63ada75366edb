package io.barnabas.net.server;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The APIs that one listener serves, and the authentications that it expects. A starting node
 * serves only a few; other requests wait for a limited time, as if the connection had not been
 * accepted yet. Thread-safe.
 */
final class ListenerApis {
  /**
   * The longest time that a request waits for the node to finish starting. Then its connection is
   * closed, so that the client tries another node.
   */
  private static final long MAX_WAIT_NANOS = 10_000_000_000L;

  private final World world;
  private final Monitor monitor;
  private final Early early;
  private final Optional<SaslServers> sasl;
  private volatile @Nullable RequestDispatcher all;
  private boolean closed;

  /**
   * The dispatchers for the few APIs that a starting node serves: one for all clients, and one for
   * clients that have not authenticated yet.
   */
  record Early(RequestDispatcher always, RequestDispatcher beforeAuthentication) {
    Optional<RequestDispatcher> of(ByteBuffer frame, boolean hasAuthenticated) {
      if (!hasAuthenticated && beforeAuthentication.hasHandlerFor(frame)) {
        return Optional.of(beforeAuthentication);
      }
      return always.hasHandlerFor(frame) ? Optional.of(always) : Optional.empty();
    }
  }

  /**
   * Creates the APIs of a listener of a node that is still starting.
   *
   * @param early the few APIs that the node can serve already
   * @param sasl authenticates the clients; empty if the listener does not use SASL
   */
  ListenerApis(World world, Early early, Optional<SaslServers> sasl) {
    this.world = world;
    this.early = early;
    this.sasl = sasl;
    monitor = world.threads().newMonitor();
  }

  /**
   * Creates the SASL state for a new connection, or returns empty if the listener does not use
   * SASL.
   */
  Optional<Authentication> newAuthentication(
      ServerResources shared, Optional<PrincipalBuilding> builder, Consumer<String> failed) {
    return sasl.map(servers -> new Authentication(world, servers, shared, builder, failed));
  }

  /**
   * Installs the dispatcher for all APIs, and wakes the requests that waited for the node to start.
   */
  void open(RequestDispatcher everything) {
    monitor.update(() -> all = everything);
  }

  /** Wraps each request handler of this listener. Must be called after {@link #open}. */
  void decorateHandlers(UnaryOperator<ApiHandler<ApiMessage>> wrapper) {
    open(Objects.requireNonNull(all).wrapped(wrapper));
  }

  /** Wakes the requests that wait for the node to start, so that their connections are closed. */
  void close() {
    monitor.update(() -> closed = true);
  }

  /**
   * The handlers for a request. Waits if the node is still starting.
   *
   * @param frame the request, from its position to its limit
   * @param hasAuthenticated true also if the listener expects no authentication
   * @return null if the connection must be closed instead
   */
  @Nullable RequestDispatcher awaitDispatcherFor(ByteBuffer frame, boolean hasAuthenticated) {
    RequestDispatcher everything = all;
    if (everything != null) {
      return everything;
    }
    Optional<RequestDispatcher> now = early.of(frame, hasAuthenticated);
    return now.isPresent() ? now.get() : awaitNodeStarted();
  }

  private @Nullable RequestDispatcher awaitNodeStarted() {
    long deadlineNanos = world.clock().nanoTime() + MAX_WAIT_NANOS;
    monitor.lock();
    try {
      boolean waiting = true;
      while (all == null && !closed && waiting) {
        waiting = monitor.awaitUntil(deadlineNanos);
      }
      return all;
    } finally {
      monitor.unlock();
    }
  }
}
