package io.barnabas.api.forwarding;

import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Client;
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
 * Repeats a request until the active controller responds or its time is up. {@link
 * ActiveController} decides where each try goes. A client's request goes to another node in an
 * Envelope (KIP-590). A try that may have changed something is never repeated. Thread-safe; never
 * waits.
 */
public final class Forwarder {
  /** The most requests under way; further ones are refused. */
  private static final int MAX_UNDER_WAY = 1_000;

  /** The form in which a request goes to another node. */
  enum Way {
    /** In an Envelope, for a client's request. */
    ENVELOPE,
    /** Unwrapped, for a request of this node itself. */
    DIRECT
  }

  /**
   * The connections to the active controller. Only this class uses them; the caller closes them.
   *
   * @param usual for requests with quick responses
   * @param slow for requests that may wait for other nodes. Replies come in the order of the
   *     requests, so a slow one would delay those behind it
   */
  public record Connections(Peers usual, Peers slow) {}

  private final World world;
  private final Controller controller;
  private final Connections connections;
  private final int nodeId;
  private final String peerListener;
  private final Admission admission;
  private final AtomicInteger underWay = new AtomicInteger();

  /**
   * Has no requests under way.
   *
   * @param peerListener the name of the listener that nodes use among each other
   *     (inter.broker.listener.name)
   * @param admission the clients' access checks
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
   * Carries out a client's request.
   *
   * @param handler used if this node is the active controller
   * @return the response; fails only if there is none, and the caller must then disconnect
   */
  public CompletableFuture<ApiMessage> forward(
      ApiHandler<?> handler, EnclosedRequest request, Client client) {
    Access access = admission.access(client, request.api());
    return carryOut(handler, request, client, access, Way.ENVELOPE);
  }

  /**
   * Carries out a request of this node itself.
   *
   * @return the response, which contains an error if there is no active controller
   */
  public CompletableFuture<ApiMessage> ask(
      ApiHandler<?> handler, EnclosedRequest request, Client self) {
    return carryOut(handler, request, self, Access.UNLIMITED, Way.DIRECT);
  }

  /**
   * Calls a handler of this node, even if this is not the active controller. Fails only by a
   * defect.
   */
  public static CompletableFuture<ApiMessage> here(
      ApiHandler<?> handler, EnclosedRequest request, Client client, Access access) {
    CapturedCall call = new CapturedCall(request.version(), request.clientId(), client, access);
    try {
      ofAny(handler).handle(request.message(), call);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      return CompletableFuture.failedFuture(e);
    }
    return call.response();
  }

  /** Safe: a handler only gets requests of its own API. */
  @SuppressWarnings("unchecked")
  static ApiHandler<ApiMessage> ofAny(ApiHandler<?> handler) {
    return (ApiHandler<ApiMessage>) handler;
  }

  private CompletableFuture<ApiMessage> carryOut(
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

  /** The connections for requests of an API. */
  Peers peers(ApiKeys api) {
    return switch (api) {
      case ADD_RAFT_VOTER, REMOVE_RAFT_VOTER -> connections.slow();
      default -> connections.usual();
    };
  }
}
