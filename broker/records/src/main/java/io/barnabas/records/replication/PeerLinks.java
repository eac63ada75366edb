package io.barnabas.records.replication;

import io.barnabas.control.ActiveController;
import io.barnabas.control.BrokerRequests;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.Optional;

/** Connects a node's replicas with other nodes. Must be closed after the replicas. */
public final class PeerLinks implements AutoCloseable {
  private final Peers peers;

  /**
   * The connections for requests made on behalf of clients, which must not wait behind the
   * controller's responses.
   */
  private final Peers forClients;

  /** The connections for repairs, whose requests wait for another node's disk. */
  private final Peers forRepairs;

  private final ReplicaLinks links;
  private final DirectoryReports reports;

  /**
   * Creates the links to other nodes, without opening a connection.
   *
   * @param live the settings with the fetch limits and replication throttles
   */
  public PeerLinks(World world, NodeIdentity self, Controller controller, LiveSettings live) {
    NodeSettings settings = live.atStart();
    peers = new Peers(world, "barnabas-isr", PeerLimits.forControl());
    forClients = new Peers(world, "barnabas-log-ends", PeerLimits.forControl());
    forRepairs = new Peers(world, "barnabas-repairs", PeerLimits.forControl());
    ActiveController activeController =
        new ActiveController(
            controller,
            self.id(),
            self.peerListener(),
            peers,
            new BrokerRequests(controller)::respond);
    reports = new DirectoryReports(world, self, controller, activeController);
    links =
        new ReplicaLinks(
            Optional.of(self.incarnation()),
            new PeerFetch(
                world,
                self.id(),
                controller::image,
                self.peerListener(),
                new PeerFetch.Bounds(
                    settings.get(ReplicationSettings.FETCH_MIN_BYTES),
                    settings.get(ReplicationSettings.FETCH_RESPONSE_BYTES),
                    settings.get(ReplicationSettings.FETCH_PARTITION_BYTES)),
                image -> live.asOf(image).get(ReplicationSettings.FETCHERS),
                ReplicationSettings.streamMode(live, controller::image)),
            new PeerProposals(self.id(), activeController),
            new RecoveryLinks(
                reports,
                new PeerLogEnds(self, controller::image, peers, forClients),
                new PeerRepairs(self, controller::image, forRepairs),
                settings.get(ReplicationSettings.SKIP_LOST_RECORDS)),
            settings.get(ReplicationSettings.MAX_LAG_MS),
            settings.get(ReplicationSettings.FETCH_WAIT_MS),
            ReplicationSettings.throttles(live));
  }

  public ReplicaLinks links() {
    return links;
  }

  @Override
  public void close() {
    reports.close();
    peers.close();
    forClients.close();
    forRepairs.close();
  }
}
