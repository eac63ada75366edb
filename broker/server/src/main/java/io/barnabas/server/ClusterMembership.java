package io.barnabas.server;

import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.BrokerLifecycle;
import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.control.membership.BrokerSessions;
import io.barnabas.control.membership.ControllerRegistrar;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.control.membership.RestoreElection;
import io.barnabas.control.membership.RestoredFiles;
import io.barnabas.control.membership.SessionSettings;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.world.World;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * This node's membership in a cluster of several nodes: its registrations and heartbeats, and its
 * watch over other brokers while it is the active controller.
 */
final class ClusterMembership implements AutoCloseable {
  private final Stopping stopping = new Stopping();
  private final BrokerSessions sessions;
  private final MembershipRequests members;
  private final DiskWatch disk;
  private final Optional<BrokerLifecycle> broker;

  /**
   * Begins to register the node.
   *
   * @param amongNodes the world whose network connects to other nodes
   */
  ClusterMembership(
      World world,
      World amongNodes,
      NodeIdentity self,
      ClusterSettings settings,
      Controller controller,
      LogDirectories directories,
      DirectoryNews news) {
    sessions =
        stopping.add(
            "The watch over brokers",
            new BrokerSessions(
                world,
                self,
                controller,
                settings.sessionTimeoutMs(),
                settings.heartbeatIntervalMs()));
    Peers replicas =
        stopping.add(
            "The connections to replicas",
            new Peers(amongNodes, "barnabas-newest", PeerLimits.forControl()));
    members =
        new MembershipRequests(world, controller, sessions, new ReplicaEndOffsets(self, replicas));
    Peers connections =
        stopping.add(
            "The connection to the controller",
            new Peers(amongNodes, "membership", PeerLimits.forControl()));
    ActiveController activeController =
        new ActiveController(
            controller, self.id(), self.peerListener(), connections, members::answer);
    if (settings.isController()) {
      stopping.add(
          "The controller's registration",
          new ControllerRegistrar(world, self, controller, activeController));
      stopping.add(
          "The search for the newest records",
          new RestoreElection(world, controller, members, members.replicas()));
    }
    disk =
        stopping.add(
            "The watch over the disk", new DiskWatch(world, health(world, directories, news)));
    broker =
        settings.isBroker()
            ? Optional.of(
                stopping.add(
                    "The broker's registration",
                    new BrokerLifecycle(
                        world,
                        self,
                        sessionSettings(settings),
                        files(world, directories, news),
                        controller,
                        activeController,
                        disk)))
            : Optional.empty();
    broker.ifPresent(
        each -> {
          disk.onLook(health -> each.report());
          // The controller fences the broker unless it soon sends a heartbeat over a new
          // connection.
          connections.onConnectionEnd(each::report);
        });
  }

  private static SessionSettings sessionSettings(ClusterSettings settings) {
    return new SessionSettings(
        settings.heartbeatIntervalMs(), settings.sessionTimeoutMs(), settings.controlledShutdown());
  }

  private static DiskHealth health(World world, LogDirectories directories, DirectoryNews news) {
    return new DiskHealth(
        world.clock(),
        news.failed(),
        directories::full,
        () -> directories.all().stream().mapToLong(LogDirectory::busyNanos).max().orElse(0),
        directories.all().size());
  }

  private static UsedDirectories files(
      World world, LogDirectories directories, DirectoryNews news) {
    return new UsedDirectories(
        directories,
        new RestoredFiles(
            world.disk(), directories.all().stream().map(LogDirectory::path).toList()),
        news.cordoned());
  }

  /** Answers the membership requests of other nodes while this one is the active controller. */
  MembershipRequests members() {
    return members;
  }

  /** Called when a connection to this node has ended. */
  void connectionGone(long connectionId) {
    sessions.connectionGone(connectionId);
  }

  /**
   * Waits until this broker has joined the cluster. Returns at once on a node without the broker
   * role.
   *
   * @param ended completes when the node cannot go on
   * @throws StartupException if that happens first, or if the cluster refuses the broker
   */
  void join(CompletableFuture<Optional<String>> ended) throws StartupException {
    if (broker.isEmpty()) {
      return;
    }
    CompletableFuture<Optional<String>> joined = broker.get().joined();
    CompletableFuture.anyOf(joined, ended).join();
    Optional<String> refusal =
        joined.isDone()
            ? joined.join()
            : Optional.of(ended.join().orElse("The node was closed while it started"));
    if (refusal.isPresent()) {
      throw new StartupException(refusal.get() + ".");
    }
  }

  /** Adds a listener for the state of the disks, as {@link DiskWatch#onLook} does. */
  void onDisk(Consumer<Health> listener) {
    disk.onLook(listener);
  }

  /**
   * Hands this broker's leaderships to other brokers. The node still serves clients meanwhile. Safe
   * to repeat.
   */
  void leave() {
    broker.ifPresent(BrokerLifecycle::close);
  }

  @Override
  public void close() {
    stopping.stopAll();
  }
}
