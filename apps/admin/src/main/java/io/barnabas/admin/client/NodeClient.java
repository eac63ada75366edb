package io.barnabas.admin.client;

import io.barnabas.admin.world.AdminWorld;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends requests to chosen nodes, which no admin client does. Its time limits count the wait for
 * nodes, but hardly this process's own work, such as its first TLS handshake. Not thread-safe.
 */
public final class NodeClient implements Closeable {
  private static final int REQUEST_LIMIT_MS = 5_000;
  private static final int CONNECT_LIMIT_MS = 2_000;

  /**
   * The timeout of one network poll. Time beyond it was spent computing or waiting for a processor,
   * and does not count as waiting for a node.
   */
  private static final int POLL_MS = 20;

  private final Time time = AdminWorld.current().time();
  private final ResponseLimit responseLimit;
  private final AdminWorld.Sockets sockets;
  private final NetworkClient client;

  /** The ids of the nodes that have sent at least one byte. */
  private final Set<String> heard = new HashSet<>();

  /** The IDs of the nodes for which a connection attempt or a request has timed out. */
  private final Set<String> late = new HashSet<>();

  /** By node id, why the last TLS handshake or authentication failed. */
  private final Map<String, AuthenticationException> failedHandshakes = new HashMap<>();

  private long waitedNanos;

  /**
   * Creates a client, which connects on first use.
   *
   * @param properties the configuration of an admin client
   * @param asksForVersions whether the client first sends ApiVersions; if not, the node must
   *     support the newest version of each request
   */
  public NodeClient(Properties properties, boolean asksForVersions) {
    this(properties, asksForVersions, Integer.MAX_VALUE);
  }

  /**
   * Creates a client that throws {@link ResponseTooLargeException} for a response of more than
   * {@code maxResponseBytes}.
   */
  public NodeClient(Properties properties, boolean asksForVersions, int maxResponseBytes) {
    responseLimit = new ResponseLimit(maxResponseBytes);
    AdminClientConfig config = new AdminClientConfig(properties);
    sockets = AdminWorld.current().sockets(config, responseLimit);
    client =
        new NetworkClient(
            new ManualMetadataUpdater(),
            /* metadata= */ null,
            sockets,
            String.valueOf(config.getString("client.id")),
            1,
            0,
            0,
            Selectable.USE_DEFAULT_BUFFER_SIZE,
            Selectable.USE_DEFAULT_BUFFER_SIZE,
            REQUEST_LIMIT_MS,
            CONNECT_LIMIT_MS,
            CONNECT_LIMIT_MS,
            time,
            asksForVersions,
            new ApiVersions(),
            /* throttleTimeSensor= */ null,
            new LogContext(),
            sockets,
            /* clientTelemetrySender= */ null,
            /* rebootstrapTriggerMs= */ Long.MAX_VALUE,
            MetadataRecoveryStrategy.NONE,
            BootstrapConfiguration.DISABLED,
            false);
  }

  /**
   * Connects to several nodes in parallel. A node that has sent a byte is known to run, and gets
   * five seconds for its handshake and authentication.
   *
   * @param silenceLimitMs how long to wait for a node's first byte
   * @return the nodes that are ready for a request; for the others see {@link #failedHandshake}
   */
  public List<Node> connect(Collection<Node> nodes, int silenceLimitMs) {
    List<Node> ready = new ArrayList<>();
    Set<Node> pending = beginToConnect(nodes);
    long beganMs = waitedMs();
    while (!pending.isEmpty()) {
      poll(pending);
      for (Node node : List.copyOf(pending)) {
        if (hasFailed(node)) {
          pending.remove(node);
        } else if (client.ready(node, time.milliseconds())) {
          pending.remove(node);
          ready.add(node);
        } else if (waitedMs() - beganMs
            >= (hasReceivedBytesFrom(node) ? REQUEST_LIMIT_MS : silenceLimitMs)) {
          pending.remove(node);
          late.add(node.idString());
          disconnect(Set.of(node.idString()));
        }
      }
    }
    return ready;
  }

  /**
   * Connects to one node, and returns whether it is ready for a request.
   *
   * @throws AuthenticationException if the TLS handshake or the authentication fails
   */
  public boolean connect(Node node, int silenceLimitMs) {
    boolean isReady = !connect(List.of(node), silenceLimitMs).isEmpty();
    throwFailedHandshake(node);
    return isReady;
  }

  /** Why the TLS handshake or the authentication failed in the last attempt to reach the node. */
  public Optional<AuthenticationException> failedHandshake(Node node) {
    return Optional.ofNullable(failedHandshakes.get(node.idString()));
  }

  private void throwFailedHandshake(Node node) {
    Optional<AuthenticationException> failure = failedHandshake(node);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /**
   * Starts to connect to the nodes, and clears their earlier handshake failures. Returns the nodes
   * as a mutable set.
   */
  private Set<Node> beginToConnect(Collection<Node> nodes) {
    nodes.forEach(node -> failedHandshakes.remove(node.idString()));
    nodes.forEach(node -> client.ready(node, time.milliseconds()));
    return new HashSet<>(nodes);
  }

  /**
   * Returns how many milliseconds this client must still wait, because of a quota, before it sends
   * the node another request.
   */
  int throttleDelayMs(Node node) {
    return Math.toIntExact(client.throttleDelayMs(node, time.milliseconds()));
  }

  /** Whether the node has sent at least one byte to this client. */
  public boolean hasReceivedBytesFrom(Node node) {
    return heard.contains(node.idString());
  }

  /**
   * Returns whether a connection attempt or a request to the node has ever timed out in this
   * client.
   */
  public boolean hasTimedOut(Node node) {
    return late.contains(node.idString());
  }

  /** Whether the node has told this client to pause, because of a quota. */
  public boolean isThrottled(Node node) {
    return client.throttleDelayMs(node, time.milliseconds()) > 0;
  }

  /**
   * Sends a request to one node, and waits for the response.
   *
   * @param limitMs how long the node may take to connect and to respond
   * @throws SocketTimeoutException if the node does not respond in time
   * @throws IOException if the connection fails
   * @throws RuntimeException if the node does not support the request, or the authentication fails
   */
  public AbstractResponse ask(Node node, AbstractRequest.Builder<?> request, int limitMs)
      throws IOException {
    long beganMs = waitedMs();
    AbstractResponse body = askAll(List.of(node), () -> request, limitMs).get(node.id());
    if (body == null) {
      throwFailedHandshake(node);
      String problem = "%s:%s does not respond".formatted(node.host(), node.port());
      throw waitedMs() - beganMs >= limitMs
          ? new SocketTimeoutException(problem)
          : new EOFException(problem);
    }
    return body;
  }

  /**
   * Sends a request to several nodes in parallel, and waits up to {@code limitMs} for the
   * responses.
   *
   * @return the responses that came in time, by node id
   */
  public Map<Integer, AbstractResponse> askAll(
      Collection<Node> nodes, Supplier<AbstractRequest.Builder<?>> request, int limitMs) {
    Map<Integer, AbstractResponse> bodies = new HashMap<>();
    Set<Node> unasked = beginToConnect(nodes);
    Set<String> awaited = new HashSet<>();
    long beganMs = waitedMs();
    while (waitedMs() - beganMs < limitMs && !(unasked.isEmpty() && awaited.isEmpty())) {
      long nowMs = time.milliseconds();
      for (Node node : List.copyOf(unasked)) {
        if (hasFailed(node)) {
          unasked.remove(node);
        } else if (client.ready(node, nowMs)) {
          unasked.remove(node);
          awaited.add(node.idString());
          client.send(client.newClientRequest(node.idString(), request.get(), nowMs, true), nowMs);
        }
      }
      for (ClientResponse response : poll(nodes)) {
        awaited.remove(response.destination());
        if (response.versionMismatch() != null) {
          throw response.versionMismatch();
        }
        if (response.hasResponse()) {
          bodies.put(Integer.parseInt(response.destination()), response.responseBody());
        }
      }
    }
    unasked.forEach(node -> late.add(node.idString()));
    late.addAll(awaited);
    disconnect(awaited);
    return bodies;
  }

  /**
   * Polls the network once, adds the elapsed time to the time waited, and records which of the
   * nodes have sent bytes.
   */
  private List<ClientResponse> poll(Collection<Node> nodes) {
    long beganNanos = time.nanoseconds();
    List<ClientResponse> responses = client.poll(POLL_MS, time.milliseconds());
    waitedNanos +=
        Math.min(time.nanoseconds() - beganNanos, TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    nodes.stream().map(Node::idString).filter(sockets::wasReadable).forEach(heard::add);
    if (responseLimit.getAndClearRefusal()) {
      disconnect(nodes.stream().map(Node::idString).collect(Collectors.toSet()));
      throw new ResponseTooLargeException();
    }
    return responses;
  }

  private long waitedMs() {
    return TimeUnit.NANOSECONDS.toMillis(waitedNanos);
  }

  /**
   * Closes the connections to these nodes, which have pending requests. Responses arrive in order,
   * so the next request would otherwise wait for the abandoned one.
   */
  private void disconnect(Set<String> stillWaiting) {
    stillWaiting.forEach(client::disconnect);
    client.poll(0, time.milliseconds());
  }

  private boolean hasFailed(Node node) {
    AuthenticationException refusal = client.authenticationException(node);
    if (refusal != null) {
      failedHandshakes.put(node.idString(), refusal);
    }
    return client.connectionFailed(node);
  }

  @Override
  public void close() {
    client.close();
  }
}
