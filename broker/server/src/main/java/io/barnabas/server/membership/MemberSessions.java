package io.barnabas.server.membership;

import io.barnabas.api.Lifecycle;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.BrokerSessions;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.world.World;

/**
 * Tracks the heartbeats of brokers and handles their registrations, while this node is the active
 * controller.
 */
public final class MemberSessions implements AutoCloseable {
  private final Lifecycle lifecycle = new Lifecycle();
  private final BrokerSessions sessions;
  private final MembershipRequests requests;

  public MemberSessions(
      World world,
      World amongNodes,
      NodeIdentity self,
      ClusterSettings settings,
      Controller controller) {
    sessions =
        lifecycle.add(
            "The watch over brokers",
            new BrokerSessions(
                world,
                self,
                controller,
                settings.sessionTimeoutMs(),
                settings.heartbeatIntervalMs()));
    Peers replicas =
        lifecycle.add(
            "The connections to replicas",
            new Peers(amongNodes, "barnabas-newest", PeerLimits.forControl()));
    requests =
        new MembershipRequests(world, controller, sessions, new ReplicaEndOffsets(self, replicas));
  }

  public MembershipRequests requests() {
    return requests;
  }

  /** Called when a connection to this node has ended. */
  public void connectionGone(long connectionId) {
    sessions.connectionGone(connectionId);
  }

  /** Stops tracking brokers, and closes the connections to them. Idempotent. */
  @Override
  public void close() {
    lifecycle.stopAll();
  }
}
