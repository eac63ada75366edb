package io.barnabas.api.pipeline;

import io.barnabas.api.forwarding.Forwarder;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Sends the requests that a node makes itself, to the same handlers as those of clients.
 * Thread-safe; waits only for an authorizer plug-in, on behalf of a client.
 */
public final class InternalClient {
  private static final InetSocketAddress NO_CONNECTION =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Client SELF = new Client(-1, "", NO_CONNECTION, NO_CONNECTION);

  private final World amongNodes;
  private final int nodeId;
  private final String peerListener;
  private final RequestPipeline pipeline;

  /**
   * Creates a client that may be used once the pipeline has its routes.
   *
   * @param amongNodes the world whose network connects to other nodes
   * @param peerListener the value of inter.broker.listener.name
   */
  public InternalClient(
      World amongNodes, int nodeId, String peerListener, RequestPipeline pipeline) {
    this.amongNodes = amongNodes;
    this.nodeId = nodeId;
    this.peerListener = peerListener;
    this.pipeline = pipeline;
  }

  /**
   * Sends a request to the active controller. The audit names this node as its principal.
   *
   * @return the response, which has an error if no controller is active
   */
  public CompletableFuture<ApiMessage> sendToController(ApiMessage request) {
    EnclosedRequest enclosed = inNewestVersion(0, "node-" + nodeId, request);
    Client node =
        new Client(-1, "", NO_CONNECTION, NO_CONNECTION, new KafkaPrincipal("Node", "" + nodeId));
    return pipeline.audit(enclosed, node, pipeline.forwardOwn(enclosed, SELF));
  }

  /**
   * Sends a request to the active controller on behalf of a client. The client's ACLs and quotas
   * apply, and the request is audited.
   */
  public CompletableFuture<ApiMessage> sendToControllerFor(Call call, ApiMessage request) {
    EnclosedRequest enclosed = inNewestVersion(call.correlationId(), call.clientId(), request);
    return pipeline.audit(enclosed, call.client(), pipeline.forward(enclosed, call.client()));
  }

  private EnclosedRequest inNewestVersion(int correlationId, String clientId, ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return new EnclosedRequest(
        api, pipeline.route(api).handler().newestVersion(), correlationId, clientId, request);
  }

  /**
   * Creates a topic creator with its own concurrency limit, so that one caller's creations cannot
   * displace another's.
   */
  public TopicCreator newTopicCreator() {
    return new TopicCreator(amongNodes.clock(), this, pipeline);
  }

  /**
   * Creates a separate set of connections to brokers. Each is opened by its first request.
   *
   * @param clientId the prefix of the client ID, to which this node's ID is appended
   */
  public Brokers toBrokers(String clientId, PeerLimits limits) {
    return new Brokers(
        pipeline.isStandalone()
            ? Optional.empty()
            : Optional.of(new Peers(amongNodes, clientId + nodeId, limits)));
  }

  /** Sends requests to brokers, among them this node. */
  public final class Brokers implements AutoCloseable {
    private final Optional<Peers> peers;

    private Brokers(Optional<Peers> peers) {
      this.peers = peers;
    }

    /**
     * Sends a request to a broker. The future fails if no response arrives. A request to this node
     * runs its handler on the calling thread.
     */
    public CompletableFuture<ApiMessage> send(
        int broker, ApiKeys api, short version, ApiMessage request, int timeoutMs) {
      // Report queries, which travel in DescribeCluster, are served only over a real connection.
      if (broker == nodeId && api != ApiKeys.DESCRIBE_CLUSTER) {
        return Forwarder.executeLocally(
            pipeline.route(api).handler(),
            new EnclosedRequest(api, version, 0, "node-" + nodeId, request),
            SELF,
            Access.UNLIMITED);
      }
      Optional<InetSocketAddress> address =
          ControllerEndpoints.ofBroker(pipeline.image(), broker, peerListener);
      if (peers.isEmpty() || address.isEmpty()) {
        return CompletableFuture.failedFuture(
            new IOException("The address of node %s is not known".formatted(broker)));
      }
      try {
        return peers.get().send(address.get(), api, version, request, timeoutMs);
      } catch (UnsupportedVersionException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public void close() {
      peers.ifPresent(Peers::close);
    }
  }
}
