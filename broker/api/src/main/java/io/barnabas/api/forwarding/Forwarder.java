package io.barnabas.api.forwarding;

import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends a request to the active controller, and retries until that responds or the request times
 * out. A client's request travels in an Envelope (KIP-590). An attempt that may have changed
 * something is never repeated. Thread-safe, and waits only for an authorizer plug-in.
 */
public final class Forwarder {
  /**
   * The most requests that may be forwarded concurrently. Further ones get
   * THROTTLING_QUOTA_EXCEEDED.
   */
  private static final int MAX_UNDER_WAY = 1_000;

  /** The form in which a request goes to another node. */
  enum Way {
    /** In an Envelope, for a client's request. */
    ENVELOPE,
    /** Unwrapped, for a request of this node itself. */
    DIRECT
  }

  /**
   * The connections to the active controller. Only the forwarder uses them, but their creator
   * closes them.
   *
   * @param usual for requests with quick responses
   * @param slow for requests that may wait for other nodes. Responses arrive in order, so a slow
   *     one would delay those behind it
   * @param ofClients for clients' quick requests. With plug-ins they may wait at the controller,
   *     and must not delay this node's own requests
   */
  public record Connections(Peers usual, Peers slow, Peers ofClients) {
    public Connections(Peers usual, Peers slow) {
      this(usual, slow, usual);
    }
  }

  private final World world;
  private final Controller controller;
  private final Connections connections;
  private final int nodeId;
  private final String peerListener;
  private final Admission admission;
  private final AtomicInteger underWay = new AtomicInteger();

  /**
   * Creates an idle forwarder.
   *
   * @param peerListener the value of inter.broker.listener.name
   * @param admission authorizes the clients
   */
  public Forwarder(
      World world,
      Controller controller,
      Connections connections,
      int nodeId,
      String peerListener,
      Admission admission) {
    this.world = world;
    this.controller = controller;
    this.connections = connections;
    this.nodeId = nodeId;
    this.peerListener = peerListener;
    this.admission = admission;
  }

  /**
   * Has the active controller execute a client's request.
   *
   * @param handler executes the request if this node is the active controller
   * @return the response; the future fails only if none can be built, and the caller must then
   *     disconnect the client
   */
  public CompletableFuture<ApiMessage> forward(
      ApiHandler<?> handler, EnclosedRequest request, Client client) {
    Client sender = client.atController();
    Access access = admission.accessFor(sender, request, ClientActivity.NONE);
    return startForwarding(handler, request, sender, access, Way.ENVELOPE);
  }

  /**
   * Has the active controller execute a request that this node itself makes, without ACL checks on
   * this node.
   *
   * @return the response, which contains an error if no controller becomes active in time
   */
  public CompletableFuture<ApiMessage> forwardOwnRequest(
      ApiHandler<?> handler, EnclosedRequest request, Client self) {
    return startForwarding(handler, request, self, Access.UNLIMITED, Way.DIRECT);
  }

  /**
   * Runs a handler on this node, whether or not it is the active controller, and returns its
   * response. The future fails only because of a bug.
   */
  public static CompletableFuture<ApiMessage> executeLocally(
      ApiHandler<?> handler, EnclosedRequest request, Client client, Access access) {
    CapturedCall call = new CapturedCall(request, client, access);
    try {
      castToAnyMessage(handler).handle(request.message(), call);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      return CompletableFuture.failedFuture(e);
    }
    // The handler has seen a failure of the authorizer plug-in as a denial, which clients treat as
    // final.
    return access.mayWait()
        ? call.response()
            .thenApply(response ->
                access.failure().isEmpty()
                    ? response
                    : EnvelopeResponses.refusal(request, Errors.REQUEST_TIMED_OUT))
        : call.response();
  }

  /**
   * Casts a handler to accept any message. This is safe because a handler only gets requests of its
   * own API.
   */
  @SuppressWarnings("unchecked")
  static ApiHandler<ApiMessage> castToAnyMessage(ApiHandler<?> handler) {
    return (ApiHandler<ApiMessage>) handler;
  }

  private CompletableFuture<ApiMessage> startForwarding(
      ApiHandler<?> handler, EnclosedRequest request, Client client, Access access, Way way) {
    if (underWay.incrementAndGet() > MAX_UNDER_WAY) {
      underWay.decrementAndGet();
      return CompletableFuture.completedFuture(
          EnvelopeResponses.refusal(request, Errors.THROTTLING_QUOTA_EXCEEDED));
    }
    ForwardedRequest forwarding = new ForwardedRequest(this, handler, request, client, access, way);
    forwarding.start();
    return forwarding.response().whenComplete((response, failure) -> underWay.decrementAndGet());
  }

  ActiveController.Destination destination() {
    return ActiveController.destination(
        controller.leadership(), controller.image(), nodeId, peerListener);
  }

  World world() {
    return world;
  }

  Controller controller() {
    return controller;
  }

  /**
   * Returns the connections for an API: the separate slow ones for changes of voters, and otherwise
   * those for the way.
   */
  Peers peers(ApiKeys api, Way way) {
    return switch (api) {
      case ADD_RAFT_VOTER, REMOVE_RAFT_VOTER -> connections.slow();
      default -> way == Way.ENVELOPE ? connections.ofClients() : connections.usual();
    };
  }
}
