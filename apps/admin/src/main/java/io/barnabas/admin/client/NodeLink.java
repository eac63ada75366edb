package io.barnabas.admin.client;

import io.barnabas.admin.units.Times;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/**
 * A pool of connections to one node's address, which tracks whether the node responds. A node must
 * connect or answer ApiVersions within a short limit; the real request then gets a longer one, so
 * that a busy node is not reported as silent. Thread-safe.
 */
final class NodeLink implements AutoCloseable {
  private static final int RESPONSE_LIMIT_MS = 5_000;
  private static final int MAX_IDLE_CLIENTS = 4;

  /**
   * For this long after a node failed to respond, requests to it are skipped, so that one view
   * waits for the node only once.
   */
  private static final long SKIP_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

  private final Properties config;
  private final Node node;

  /**
   * The connected clients that are not in use. Guarded by this object's monitor, as are the other
   * mutable fields.
   */
  private final Deque<NodeClient> idle = new ArrayDeque<>();

  private boolean isClosed;
  private OptionalLong lastHeardMs = OptionalLong.empty();
  private OptionalLong silentAtNanos = OptionalLong.empty();

  private volatile boolean failedHandshake;

  NodeLink(Properties config, String host, int port) {
    this.config = config;
    node = new Node(0, host, port);
  }

  synchronized OptionalLong lastHeardMs() {
    return lastHeardMs;
  }

  /** Returns whether the last request to the node got no response, or failed in the handshake. */
  synchronized boolean wasSilent() {
    return silentAtNanos.isPresent() || failedHandshake;
  }

  /**
   * Sends a request and waits for the response. The request may be sent twice, so it must be
   * idempotent.
   *
   * @param silenceLimitMs how long to wait for the node's first reaction
   * @return empty if the node does not respond
   * @throws ApiException if the node does not support the request, or the authentication fails
   */
  Optional<AbstractResponse> send(AbstractRequest.Builder<?> request, int silenceLimitMs) {
    return send(request, silenceLimitMs, RESPONSE_LIMIT_MS);
  }

  /**
   * Sends an idempotent request with its own response timeout, and returns empty if no response
   * arrives in time. If the timeout is shorter than the default, missing it does not mark the node
   * as silent.
   */
  Optional<AbstractResponse> send(
      AbstractRequest.Builder<?> request, int silenceLimitMs, int responseLimitMs) {
    if (isSkipped()) {
      return Optional.empty();
    }
    Optional<AbstractResponse> response;
    try {
      response = Optional.of(exchange(request, silenceLimitMs, responseLimitMs));
      failedHandshake = false;
    } catch (AuthenticationException e) {
      failedHandshake = true;
      throw e;
    } catch (IOException silent) {
      response = Optional.empty();
    }
    if (response.isPresent() || responseLimitMs >= RESPONSE_LIMIT_MS) {
      recordOutcome(response.isPresent());
    }
    return response;
  }

  private AbstractResponse exchange(
      AbstractRequest.Builder<?> request, int silenceLimitMs, int responseLimitMs)
      throws IOException {
    Optional<NodeClient> kept = takeIdle();
    if (kept.isPresent()) {
      try {
        return exchange(kept.get(), request, silenceLimitMs, responseLimitMs);
      } catch (EOFException closed) {
        // The node may have closed an idle connection, or restarted.
      }
    }
    return exchange(new NodeClient(config, true), request, silenceLimitMs, responseLimitMs);
  }

  private AbstractResponse exchange(
      NodeClient client,
      AbstractRequest.Builder<?> request,
      int silenceLimitMs,
      int responseLimitMs)
      throws IOException {
    boolean isKept = false;
    try {
      if (client.hasReceivedBytesFrom(node)) {
        // A node that throttles this client is alive.
        int limitMs = silenceLimitMs + Math.min(client.throttleDelayMs(node), RESPONSE_LIMIT_MS);
        AbstractResponse _ = client.ask(node, new ApiVersionsRequest.Builder(), limitMs);
      } else if (!client.connect(node, silenceLimitMs)) {
        throw new SocketTimeoutException();
      }
      AbstractResponse response = client.ask(node, request, responseLimitMs);
      isKept = returnToPool(client);
      return response;
    } finally {
      if (!isKept) {
        client.close();
      }
    }
  }

  private synchronized boolean isSkipped() {
    return silentAtNanos.isPresent() && Times.nanos() - silentAtNanos.getAsLong() < SKIP_NANOS;
  }

  private synchronized void recordOutcome(boolean hasResponded) {
    silentAtNanos = hasResponded ? OptionalLong.empty() : OptionalLong.of(Times.nanos());
    if (hasResponded) {
      lastHeardMs = OptionalLong.of(Times.nowMs());
    }
  }

  private synchronized Optional<NodeClient> takeIdle() {
    return Optional.ofNullable(idle.poll());
  }

  private synchronized boolean returnToPool(NodeClient client) {
    return !isClosed && idle.size() < MAX_IDLE_CLIENTS && idle.add(client);
  }

  /**
   * Closes the idle connections. Requests in progress finish normally, and close their connections
   * afterwards.
   */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    for (Optional<NodeClient> each = takeIdle(); each.isPresent(); each = takeIdle()) {
      each.get().close();
    }
  }
}
