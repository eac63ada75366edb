package io.barnabas.server.membership;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.StartupException;
import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.BrokerLifecycle;
import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.control.membership.ControllerRegistrar;
import io.barnabas.control.membership.CrashElection;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.control.membership.RestoreElection;
import io.barnabas.control.membership.RestoredFiles;
import io.barnabas.control.membership.SessionSettings;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs this node's membership in a cluster of several nodes: its registrations, its heartbeats and
 * its disk health checks. On a controller it also runs the elections that compare replicas.
 */
public final class ClusterMembership implements AutoCloseable {
  private final Lifecycle lifecycle = new Lifecycle();

  private final DiskWatch disk;
  private final Optional<BrokerLifecycle> broker;

  /**
   * Starts registering the node in the background.
   *
   * @param amongNodes the world whose network connects to other nodes
   * @param sessions is closed together with the membership, so that a stopping node fences no
   *     broker
   */
  public ClusterMembership(
      World world,
      World amongNodes,
      NodeIdentity self,
      ClusterSettings settings,
      Controller controller,
      LogDirectories directories,
      DirectoryStatus news,
      MemberSessions sessions)
      throws StartupException {
    UsedDirectories files = files(world, directories, news);
    MembershipRequests members = lifecycle.add("The sessions of brokers", sessions).requests();
    Peers connections =
        lifecycle.add(
            "The connection to the controller",
            new Peers(
                amongNodes, "membership", PeerLimits.forHeartbeats(settings.sessionTimeoutMs())));
    ActiveController activeController =
        new ActiveController(
            controller, self.id(), self.peerListener(), connections, members::respond);
    if (settings.isController()) {
      lifecycle.add(
          "The controller's registration",
          new ControllerRegistrar(world, self, controller, activeController));
      lifecycle.add(
          "The search for the newest records",
          new RestoreElection(world, controller, members, members.replicas()));
      lifecycle.add(
          "The comparison of crashed replicas",
          new CrashElection(world, controller, members.replicas(), settings.comparisonWaitMs()));
    }
    Peers brokers =
        lifecycle.add(
            "The connections for disk latencies",
            new Peers(amongNodes, "barnabas-disks", PeerLimits.forControl()));
    PeerDisks peers = new PeerDisks(world.clock(), self, controller::image, brokers);
    disk =
        lifecycle.add(
            "The watch over the disk",
            new DiskWatch(world, health(world, directories, news, peers)));
    broker =
        settings.isBroker()
            ? Optional.of(
                lifecycle.add(
                    "The broker's registration",
                    new BrokerLifecycle(
                        world,
                        self,
                        sessionSettings(settings),
                        files,
                        controller,
                        activeController,
                        disk)))
            : Optional.empty();
    broker.ifPresent(each -> {
      disk.addHealthListener(health -> each.sendHeartbeatNow());
      // Send a heartbeat at once: the controller takes a closed connection for a sign of a crash.
      connections.onConnectionEnd(each::sendHeartbeatNow);
    });
  }

  private static SessionSettings sessionSettings(ClusterSettings settings) {
    return new SessionSettings(
        settings.heartbeatIntervalMs(), settings.sessionTimeoutMs(), settings.controlledShutdown());
  }

  private static DiskHealth health(
      World world, LogDirectories directories, DirectoryStatus news, PeerDisks peers) {
    return new DiskHealth(
        world,
        news.failed(),
        directories::fullDirectoryIds,
        () ->
            directories.all().stream().mapToLong(LogDirectory::oldestDiskCallNanos).max().orElse(0),
        peers::latenciesNanos,
        directories.all().size());
  }

  private static UsedDirectories files(
      World world, LogDirectories directories, DirectoryStatus news) throws StartupException {
    List<Path> paths = directories.all().stream().map(LogDirectory::path).toList();
    try {
      return new UsedDirectories(
          directories, new RestoredFiles(world.disk(), paths), news.cordoned());
    } catch (IOException e) {
      throw new StartupException(
          "A data directory cannot be read: " + StartupException.sentence(e), e);
    }
  }

  /**
   * Waits until this broker has joined the cluster. Returns at once on a node without the broker
   * role.
   *
   * @param ended completes when the node has failed or is closed
   * @throws StartupException if that happens first, or if the cluster refuses the broker
   */
  public void join(CompletableFuture<Optional<String>> ended) throws StartupException {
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

  /**
   * Adds a listener that is called when the health of the disks changes, and after every check
   * while a disk is hung. It must not block.
   */
  public void addDiskHealthListener(Consumer<Health> listener) {
    disk.addHealthListener(listener);
  }

  /**
   * Hands this broker's leaderships to other brokers. The node still serves clients meanwhile. Safe
   * to repeat.
   */
  public void leave() {
    broker.ifPresent(BrokerLifecycle::close);
  }

  @Override
  public void close() {
    lifecycle.stopAll();
  }
}
