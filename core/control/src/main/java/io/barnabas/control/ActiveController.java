package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.peers.NotSentException;
import io.barnabas.net.peers.Peers;
import io.barnabas.quorum.Leadership;
import java.net.InetSocketAddress;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Decides where a request to the active controller goes, and sends this node's own requests there.
 * Thread-safe; never waits.
 */
public final class ActiveController {
  public sealed interface Destination {
    record Here() implements Destination {}

    /** The active controller is another node, which this node reaches at the given address. */
    record There(InetSocketAddress address) implements Destination {}

    /**
     * The destination is unknown, because this node knows no leader of the quorum or lacks the
     * leader's address.
     */
    record Unknown() implements Destination {}
  }

  private final Controller controller;
  private final int nodeId;
  private final String peerListener;
  private final Peers peers;
  private final Function<ApiMessage, CompletableFuture<? extends ApiMessage>> localHandler;

  /**
   * Creates a router for requests to the active controller.
   *
   * @param peerListener the name of the inter-broker listener
   * @param peers the connections to other nodes
   * @param localHandler handles requests while this node leads the quorum
   */
  public ActiveController(
      Controller controller,
      int nodeId,
      String peerListener,
      Peers peers,
      Function<ApiMessage, CompletableFuture<? extends ApiMessage>> localHandler) {
    this.controller = controller;
    this.nodeId = nodeId;
    this.peerListener = peerListener;
    this.peers = peers;
    this.localHandler = localHandler;
  }

  /**
   * Returns where to send a request for the active controller: to the leader of the quorum, even
   * before that leader is active. The leader's controller queues the request or returns
   * NOT_CONTROLLER, also to its own node.
   *
   * @param peerListener the name of the inter-broker listener
   */
  public static Destination destination(
      Leadership leadership, ClusterImage image, int nodeId, String peerListener) {
    OptionalInt leader = leadership.leaderId();
    if (leader.isEmpty()) {
      return new Destination.Unknown();
    }
    if (leader.getAsInt() == nodeId) {
      return new Destination.Here();
    }
    return ControllerEndpoints.activeControllerAddress(image, leader.getAsInt(), peerListener)
        .<Destination>map(Destination.There::new)
        .orElseGet(Destination.Unknown::new);
  }

  /**
   * Sends a request to the active controller, without retries.
   *
   * @param timeoutMs the time limit for another node's response
   * @return the response. The future fails with a {@link NotSentException} if no active controller
   *     is known or the request was not sent, and with another {@link java.io.IOException} if the
   *     outcome is unknown
   */
  public CompletableFuture<? extends ApiMessage> send(ApiMessage request, int timeoutMs) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return switch (destination(controller.leadership(), controller.image(), nodeId, peerListener)) {
      case Destination.Here() -> localHandler.apply(request);
      case Destination.There(InetSocketAddress address) ->
          peers.send(address, api, api.latestVersion(), request, timeoutMs);
      case Destination.Unknown() ->
          CompletableFuture.failedFuture(
              new NotSentException("No controller is known to be active"));
    };
  }
}
