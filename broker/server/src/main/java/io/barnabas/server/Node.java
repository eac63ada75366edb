package io.barnabas.server;

import io.barnabas.control.Controller;
import io.barnabas.control.identity.NewIds;
import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.coordinator.group.GroupCommand;
import io.barnabas.coordinator.group.GroupsState;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.CodecLibraries;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.config.ClusterDefaults;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.BoundListeners;
import io.barnabas.net.server.ClientServer;
import io.barnabas.quorum.Quorum;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.StartProgress.Stage;
import io.barnabas.server.api.AuditLog;
import io.barnabas.server.api.AuditTopic;
import io.barnabas.server.api.ControlContext;
import io.barnabas.server.api.GroupCoordination;
import io.barnabas.server.api.Handlers;
import io.barnabas.server.api.StuckAppends;
import io.barnabas.server.api.TransactionCoordination;
import io.barnabas.server.api.TransactionUpkeep;
import io.barnabas.server.forwarding.Forwarder;
import io.barnabas.server.quotas.Quotas;
import io.barnabas.server.replication.PeerLinks;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It answers clients as soon as {@link #start} returns, and serves each partition
 * as soon as that is recovered. Thread-safe.
 */
public final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private final NodeSettings settings;
  private final AclAdmission admission;
  private final StoredCredentials credentials = new StoredCredentials();
  private final Stopping stopping;
  private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();
  private final ReentrantLock closing = new ReentrantLock();
  private final String clusterId;
  private final MissingVoters missingVoters;
  private final Controller controller;
  private final Replicas replicas;
  private final Quotas quotas;
  private final Coordinator<GroupsState, GroupCommand> groups;
  private final BoundListeners listeners;
  private final Optional<ClusterMembership> membership;
  private final Optional<Peers> coordinators;
  private final TransactionCoordination transactions;
  private final CompletableFuture<Void> ready;
  private final NodeWatch watch;

  /** Whether the quorum's leadership was handed over. Guarded by {@link #closing}. */
  private boolean handedOver;

  private Node(
      World world, NodeSettings settings, Stopping stopping, QuorumFactory quorums, NodeWatch watch)
      throws IOException, SettingsException, StartupException {
    this.settings = settings;
    this.stopping = stopping;
    admission = new AclAdmission(settings, world);
    this.watch = watch;
    LiveSettings live = new LiveSettings(settings);
    SecurityGaps.find(settings).forEach(LOG::warn);
    // Comes first, so that a node without certificates or ports leaves new directories empty.
    Networks networks = networks(world, quorums);
    World amongNodes = networks.amongNodes();
    stopping.add(
        "The look at certificates", new CertificateFiles(world, settings, networks, quorums));
    listeners =
        stopping.add("The listeners", Listening.bind(world, settings, networks, credentials));
    StartProgress progress = new StartProgress(world, settings, watch);
    ClientServer server = stopping.add("The early server", progress.serve(listeners, admission));
    stopping.add("The keys of tokens", networks.issuers().start());
    DataDirectories data =
        new DataDirectories(world, settings, stopping, quorums.isOnDisk(), this::fail);
    progress.hasDirectories(data);
    QuorumFactory.Opened opened = openQuorum(world, data, quorums);
    LogDirectories directories = data.logs();
    progress.reached(Stage.WAITS_FOR_CONTROLLER);
    clusterId = opened.clusterId();
    CodecLibraries.place(world.disk(), directories.all().stream().map(LogDirectory::path).toList());
    missingVoters =
        stopping.add("The search for voters", new MissingVoters(world, settings, LOG::warn));
    controller = stopping.add("The controller", startController(world, opened.quorum()));
    controller.onLeadership(missingVoters::heard);
    followImages(networks);
    CatchUp.await(world, opened.quorum(), controller, ended);
    data.checkAgainst(controller.image());
    progress.reached(Stage.TAKES_PART);
    OverriddenSettings.log(live, controller.image());
    NodeIdentity self = self(world, networks, directories);
    replicas =
        stopping.add(
            "The replicas",
            new Replicas(
                world, directories, nodeId(), live::topicDefaults, links(amongNodes, self, live)));
    Reconciler reconciler = new Reconciler(replicas);
    controller.onImage(reconciler::accept);
    groups =
        stopping.add("The coordinator of groups", GroupCoordination.of(world, settings, replicas));
    controller.onImage(groups::accept);
    quotas = new Quotas(world.clock(), controller::image);
    watch.has(new NodeParts(controller, replicas, directories, groups, server, quotas));
    controller.onImage(new ChangedSettings(world, stopping, live, directories, server)::accept);
    coordinators = coordinators(amongNodes);
    UnsafeSettings.watch(controller, live, settings);
    ControlContext context = context(world, live, directories, forwarder(amongNodes));
    transactions =
        stopping.add(
            "The coordinator of transactions",
            TransactionCoordination.start(context, groups, amongNodes));
    DirectoryNews news = DirectoryNews.of(controller, replicas, live, directories);
    membership = takePart(world, amongNodes, self, directories, news);
    // Must follow the registration: until then the image describes the previous start.
    ready = reconciler.carriedOut();
    ControllerTimers.start(world, settings, controller, stopping);
    takeLogins(world);
    // Must follow it too: clients would see no broker, or the addresses of the previous start.
    serve(stopping.add("The server", server), context, amongNodes);
    membership.ifPresent(each -> each.onDisk(health -> standAside(health, server)));
    data.logHowTheyWereLeft();
    watch.serves(ready);
    progress.logEnd(ready, replicas);
  }

  private Networks networks(World world, QuorumFactory quorums) throws StartupException {
    Optional<ControllerPort> port = quorums.port(world, settings);
    port.ifPresent(each -> stopping.add("The controller listener", each));
    return Networks.of(world, settings, port);
  }

  private void followImages(Networks networks) {
    admission.follow(controller::image);
    networks.port().ifPresent(port -> port.follow(controller::image));
  }

  private ControlContext context(
      World world, LiveSettings live, LogDirectories directories, Optional<Forwarder> forwarder) {
    return new ControlContext(
        world,
        live,
        controller,
        replicas,
        directories,
        () -> replicas.reconciled(DiskHealth.HUNG_NANOS),
        admission,
        forwarder,
        quotas,
        new AuditLog(world.clock(), admission.audit()));
  }

  private QuorumFactory.Opened openQuorum(World world, DataDirectories data, QuorumFactory quorums)
      throws IOException, SettingsException, StartupException {
    QuorumFactory.Opened opened;
    try {
      opened =
          data.orphans().isPresent()
              ? quorums.join(world, settings, data.metadata(), data.orphans().orElseThrow())
              : quorums.open(world, settings, data.metadata());
    } catch (IOException e) {
      throw ofQuorum(e);
    }
    boolean belongs = false;
    try {
      data.belongTo(opened.clusterId());
      belongs = true;
      return opened;
    } finally {
      if (!belongs) {
        opened.quorum().close();
      }
    }
  }

  /** The facts that this node proposes first when it becomes the active controller of a cluster. */
  private List<MetadataRecord> firstDecisions(ClusterImage image, World world) {
    List<MetadataRecord> facts =
        new ArrayList<>(FirstUsers.facts(image, settings.firstUsers(), world.randomness()));
    if (settings.cluster().hasQuorum()) {
      facts.addAll(
          ClusterDefaults.atActivation(
              image, settings.minInsyncReplicas(), settings.uncleanElections()));
    }
    return facts;
  }

  private Controller startController(World world, Quorum quorum)
      throws IOException, StartupException {
    try {
      return Controller.start(
          world,
          quorum,
          clusterId,
          image -> firstDecisions(image, world),
          cause -> fail("The cluster's metadata log has failed: " + cause.getMessage()));
    } catch (IOException e) {
      throw ofQuorum(e);
    }
  }

  /**
   * The quorum's own errors are sentences for the operator. Disk errors are not; the caller
   * explains them.
   */
  private StartupException ofQuorum(IOException failure) throws IOException {
    if (!settings.cluster().hasQuorum() || failure instanceof FileSystemException) {
      throw failure;
    }
    return new StartupException(StartupException.sentence(failure), failure);
  }

  private ReplicaLinks links(World world, NodeIdentity self, LiveSettings live) {
    return stopping
        .add(
            "The links to other replicas",
            new PeerLinks(world, self, controller, settings.replication(), live.throttles()))
        .links();
  }

  /**
   * Takes requests to the active controller. Empty on a lone node, which is always active itself.
   */
  private Optional<Forwarder> forwarder(World world) {
    if (!settings.cluster().hasQuorum()) {
      return Optional.empty();
    }
    return Optional.of(
        new Forwarder(
            world,
            controller,
            new Forwarder.Connections(
                forwards(world, "barnabas-forward-"), forwards(world, "barnabas-forward-slow-")),
            nodeId(),
            settings.cluster().interBrokerListener(),
            admission));
  }

  private Peers forwards(World world, String purpose) {
    return stopping.add(
        "Forwarding", new Peers(world, purpose + nodeId(), PeerLimits.forClients()));
  }

  /** The connections to the coordinators of transactions. A lone node has none but itself. */
  private Optional<Peers> coordinators(World world) {
    return settings.cluster().hasQuorum()
        ? Optional.of(forwards(world, TransactionUpkeep.CLIENT_ID))
        : Optional.empty();
  }

  private void takeLogins(World world) {
    settings
        .delegationTokens()
        .ifPresent(tokens -> credentials.accept(new Delegations(world, tokens, controller::image)));
    credentials.follow(controller::image);
  }

  /**
   * Starts a node: locks its data directories, gets the cluster metadata, serves clients, and
   * begins to recover its partitions. Must run on a platform thread, because it forces files.
   *
   * @throws StartupException if the node cannot start; all its parts are stopped then
   */
  public static Node start(World world, NodeSettings settings) throws StartupException {
    return start(world, settings, new Quorums());
  }

  /** Starts a node that shows its state in a watch from the first moment on. */
  public static Node start(World world, NodeSettings settings, NodeWatch watch)
      throws StartupException {
    return start(world, settings, new Quorums(), watch);
  }

  /** Starts a node with another kind of quorum, for tests. */
  public static Node start(World world, NodeSettings settings, QuorumFactory quorums)
      throws StartupException {
    return start(world, settings, quorums, new NodeWatch());
  }

  /** Starts a node with another kind of quorum and a watch, for tests. */
  public static Node start(
      World world, NodeSettings settings, QuorumFactory quorums, NodeWatch watch)
      throws StartupException {
    Stopping stopping = new Stopping();
    try {
      return new Node(world, settings, stopping, quorums, watch);
    } catch (IOException e) {
      stopping.stopAll();
      throw new StartupException(
          "The data directory %s cannot be used: %s."
              .formatted(settings.metadataLogDir(), DiskErrors.reason(e)),
          e);
    } catch (SettingsException e) {
      stopping.stopAll();
      throw new StartupException(StartupException.sentence(e), e);
    } catch (StartupException | RuntimeException e) {
      stopping.stopAll();
      throw e;
    }
  }

  private void serve(ClientServer server, ControlContext context, World amongNodes) {
    Handlers handlers =
        Handlers.of(
            context,
            new Handlers.Parts(
                membership.map(ClusterMembership::members),
                groups,
                transactions,
                coordinators,
                watch.clientMetrics()));
    stopping.add(
        "The look for hanging transactions",
        TransactionUpkeep.start(context, handlers, groups, coordinators));
    stopping.add("The audit", AuditTopic.start(context, amongNodes, handlers, admission.audit()));
    server.open(
        handlers.metered(context)::of,
        client -> membership.ifPresent(each -> each.connectionGone(client.connectionId())));
  }

  private NodeIdentity self(World world, Networks networks, LogDirectories directories) {
    return new NodeIdentity(
        nodeId(),
        clusterId,
        NewIds.draw(world.randomness()),
        settings.rack(),
        Listening.endpoints(settings, networks, listeners.addresses()),
        settings.cluster().interBrokerListener(),
        List.copyOf(directories.byId().keySet()),
        Features.supported());
  }

  /** Joins the cluster. Empty if this node is the whole cluster. */
  private Optional<ClusterMembership> takePart(
      World world,
      World amongNodes,
      NodeIdentity self,
      LogDirectories directories,
      DirectoryNews news)
      throws StartupException {
    if (!settings.cluster().hasQuorum()) {
      new LoneBroker(self, controller, directories, news).join();
      return Optional.empty();
    }
    ClusterMembership member =
        stopping.add(
            "The membership",
            new ClusterMembership(
                world, amongNodes, self, settings.cluster(), controller, directories, news));
    member.join(ended);
    return Optional.of(member);
  }

  /**
   * While the disk hangs, refuses requests for partitions that other brokers can lead, and closes
   * connections whose requests wait for the disk.
   */
  private void standAside(Health disk, ClientServer server) {
    replicas.standAside(disk.isHung());
    if (disk.isHung()) {
      server.endStuck(new StuckAppends(replicas), "the disk holds its request up");
    } else {
      server.forgetStuck();
    }
  }

  /**
   * Must run while this node still serves, so that the cluster is not without an active controller.
   */
  private void handOver() {
    if (!handedOver && membership.isPresent() && !controller.handOver()) {
      LOG.warn("The node stops while no other node can become the active controller");
    }
    handedOver = true;
  }

  /**
   * Hands over all leaderships. A failure is only logged, because the node must stop anyway,
   * perhaps because of that failure.
   */
  private void leave() {
    try {
      membership.ifPresent(ClusterMembership::leave);
      handOver();
    } catch (RuntimeException e) {
      LOG.error("The node stops without having handed over all its leaderships", e);
    }
  }

  private void fail(String reason) {
    if (ended.complete(Optional.of(reason))) {
      LOG.error("{}; the node must stop", reason);
    }
  }

  /** The id of this node. */
  public int nodeId() {
    return settings.nodeId();
  }

  /** The id of the cluster that this node belongs to. */
  public String clusterId() {
    return clusterId;
  }

  /** The newest cluster metadata that this node has. */
  ClusterImage image() {
    return controller.image();
  }

  /** The bound addresses with their real ports, in the order of the listeners setting. */
  public List<InetSocketAddress> addresses() {
    return listeners.addresses();
  }

  /** Waits until each partition is served or known to be offline. False if the node closes. */
  public boolean awaitReady() {
    try {
      ready.join();
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof KafkaStorageException) {
        return false;
      }
      throw e;
    }
  }

  /** The offline partitions of this node, with the reasons. */
  public Map<TopicPartition, String> offlinePartitions() {
    return replicas.offline();
  }

  /**
   * Waits until the node is closed or an indispensable part of it has failed.
   *
   * @return one sentence after a failure; the node should be closed then
   */
  public Optional<String> awaitTermination() {
    return ended.join();
  }

  /**
   * Stops the node: accepts no more requests, finishes those under way, and closes the data
   * directories cleanly, so that the next start needs no recovery. Safe to repeat. Returns when the
   * node has stopped.
   */
  @Override
  public void close() {
    watch.stops();
    closing.lock();
    try {
      // The last nodes of a cluster that stops would warn of those that have stopped before.
      missingVoters.close();
      leave();
    } finally {
      stopping.stopAll();
      closing.unlock();
    }
    if (ended.complete(Optional.empty())) {
      LOG.info("The node has stopped");
    }
  }
}
