package io.barnabas.server;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.StartupException;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.forwarding.Forwarder;
import io.barnabas.api.pipeline.RequestPipeline;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.Controller;
import io.barnabas.control.identity.NewIds;
import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.diagnostics.DiagnosticsFeature;
import io.barnabas.diagnostics.NodeStorage;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.CodecLibraries;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.ClientServer;
import io.barnabas.records.produce.StuckAppends;
import io.barnabas.records.replication.PeerLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.schemas.SchemaSettings;
import io.barnabas.security.NodeSecurity;
import io.barnabas.server.NodeFeatures.Started;
import io.barnabas.server.StartProgress.Stage;
import io.barnabas.server.audit.AuditFeature;
import io.barnabas.server.membership.ClusterMembership;
import io.barnabas.server.membership.DirectoryStatus;
import io.barnabas.server.membership.DiskHealth;
import io.barnabas.server.membership.MemberSessions;
import io.barnabas.server.membership.MetadataNotes;
import io.barnabas.server.membership.OlderMetadata;
import io.barnabas.server.membership.StandaloneBroker;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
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
 * A running node. It serves clients as soon as {@link #start} returns, and serves each partition as
 * soon as that is recovered. Thread-safe.
 */
public final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private final World world;
  private final NodeSettings settings;
  private final LiveSettings live;
  private final AuditTrail trail;
  private final NodeSecurity security;
  private final Lifecycle lifecycle;
  private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();
  private final ReentrantLock closing = new ReentrantLock();
  private final NodeWatch watch;
  private final StartProgress progress;
  private final ClientServer server;
  private final DataDirectories data;
  private final LogDirectories directories;
  private final String clusterId;
  private final MissingVoters missingVoters;
  private final MetadataNotes notes;
  private final Controller controller;
  private final NodeIdentity self;
  private final Replicas replicas;
  private final Reconciler reconciler;
  private final Quotas quotas;
  private final Optional<MemberSessions> sessions;
  private final AuditLog audit;
  private final RequestPipeline pipeline;
  private final DiagnosticsFeature diagnostics;

  // Set once, by startServing.
  private volatile Optional<ClusterMembership> membership = Optional.empty();
  private volatile CompletableFuture<Void> ready = new CompletableFuture<>();

  /** Whether the quorum's leadership was handed over. Guarded by {@link #closing}. */
  private boolean handedOver;

  /** Builds the parts, each from those before it. They stop in the opposite order. */
  private Node(
      World world,
      NodeSettings settings,
      Lifecycle lifecycle,
      QuorumFactory quorums,
      NodeWatch watch)
      throws IOException, SettingsException, StartupException {
    this.world = world;
    this.settings = settings;
    this.lifecycle = lifecycle;
    this.watch = watch;
    world.heap().reserve(NodeCatalog.HEAP_SHARES);
    world.tasks().reportInOrder(NodeCatalog.TASKS);
    live = new LiveSettings(settings);
    trail = AuditFeature.newTrail(world, settings);
    // Comes first, so that a node without certificates or ports leaves new directories empty.
    security = new NodeSecurity(world, settings, quorums.port(world, settings), trail, lifecycle);
    progress = new StartProgress(world, settings, watch);
    server = acceptConnections();
    data = lockDirectories(quorums);
    ControllerStart control = new ControllerStart(world, settings, security);
    QuorumFactory.Opened opened = control.openQuorum(data, quorums);
    clusterId = opened.clusterId();
    directories = data.logs();
    progress.reached(Stage.WAITS_FOR_CONTROLLER);
    CodecLibraries.chooseUnpackDirectory(
        world.disk(), directories.all().stream().map(LogDirectory::path).toList());
    missingVoters =
        lifecycle.add("The search for voters", new MissingVoters(world, settings, LOG::warn));
    notes = lifecycle.add("The metadata notes", new MetadataNotes(world, directories));
    controller = lifecycle.add("The controller", control.start(opened, directories, this::fail));
    awaitMetadata(opened);
    self = identity();
    replicas = newReplicas();
    reconciler = followPartitions();
    quotas = new Quotas(world.clock(), controller::image);
    followSettings();
    sessions = watchMembers();
    audit = new AuditLog(world.clock(), trail);
    pipeline =
        new RequestPipeline(world, controller, security.admission(), quotas, audit, forwarder());
    diagnostics =
        new DiagnosticsFeature(
            world, live, controller, new NodeStorage(replicas, directories, DiskHealth.HUNG_NANOS));
  }

  /** Starts the features, registers the broker, and lets the clients' requests in. */
  private void startServing() throws IOException, StartupException {
    Started features = startFeatures();
    reconciler.release();
    membership = join();
    // Must follow the registration: until then the image describes the previous start.
    ready = reconciler.carriedOut();
    // Must follow it too: clients would see no broker, or the addresses of the previous start.
    serve(features);
    membership.ifPresent(each -> each.onDisk(this::standAside));
    data.logHowTheyWereLeft();
    watch.serves(ready);
    progress.logEnd(ready, replicas);
  }

  private ClientServer acceptConnections() {
    return lifecycle.add(
        "The early server", progress.serve(security.listeners(), security.admission()));
  }

  private DataDirectories lockDirectories(QuorumFactory quorums)
      throws IOException, SettingsException, StartupException {
    var locked = new DataDirectories(world, settings, lifecycle, quorums.isOnDisk(), this::fail);
    progress.hasDirectories(locked);
    return locked;
  }

  /** Catches up with the quorum, and checks the directories and settings against its metadata. */
  private void awaitMetadata(QuorumFactory.Opened opened) throws IOException, StartupException {
    controller.onLeadership(missingVoters::heard);
    security.follow(controller::image);
    MetadataCatchUp.await(world, opened.quorum(), controller, ended);
    controller.logEventsFor(nodeId());
    data.checkAgainst(controller.image());
    progress.reached(Stage.TAKES_PART);
    OverriddenSettings.log(live, controller.image());
  }

  private Replicas newReplicas() {
    PeerLinks peers = new PeerLinks(security.amongNodes(), self, controller, live);
    ReplicaLinks links = lifecycle.add("The links to other replicas", peers).links();
    return lifecycle.add(
        "The replicas", new Replicas(world, directories, nodeId(), live::topicDefaults, links));
  }

  private Reconciler followPartitions() {
    Reconciler following = new Reconciler(replicas, settings.get(StoreSettings.ENABLED));
    controller.onImage(following::accept);
    return following;
  }

  private void followSettings() {
    controller.onImage(new ChangedSettings(world, lifecycle, live, directories, server)::accept);
    controller.onImage(new DeferredFsyncWarning(live::topicDefaults)::accept);
  }

  private Started startFeatures() throws StartupException {
    controller.countHeapFor(nodeId(), world.heap());
    return new NodeFeatures(
            world,
            live,
            security,
            controller,
            replicas,
            directories,
            quotas,
            audit,
            trail,
            pipeline,
            diagnostics,
            sessions.map(MemberSessions::requests))
        .start(lifecycle, server, watch);
  }

  /** Empty on a standalone node. */
  private Optional<MemberSessions> watchMembers() {
    return settings.cluster().hasQuorum()
        ? Optional.of(
            lifecycle.add(
                "The sessions of brokers",
                new MemberSessions(
                    world, security.amongNodes(), self, settings.cluster(), controller)))
        : Optional.empty();
  }

  /** Joins the cluster. Empty if this node is the whole cluster. */
  private Optional<ClusterMembership> join() throws IOException, StartupException {
    DirectoryStatus news = DirectoryStatus.of(controller, replicas, live, directories);
    if (sessions.isEmpty()) {
      new StandaloneBroker(self, controller, directories, news).join();
      // In this order: a mark beside a new note would make a backup's folders pass for newer ones.
      OlderMetadata.removeMarks(world.disk(), settings, directories);
      controller.onImage(notes::accept);
      return Optional.empty();
    }
    ClusterMembership member =
        lifecycle.add(
            "The membership",
            new ClusterMembership(
                world,
                security.amongNodes(),
                self,
                settings.cluster(),
                controller,
                directories,
                news,
                sessions.get()));
    member.join(ended);
    return Optional.of(member);
  }

  private void serve(Started features) {
    // Added again, so that it stops before the coordinators and replicas that its requests use.
    lifecycle.add("The server", server);
    features.all().forEach(feature -> feature.startTasks(lifecycle));
    server.open(
        pipeline.byListener(
            nodeId(), security.listenersForNodes(), settings.controllerListenerName()),
        client -> {
          sessions.ifPresent(each -> each.connectionGone(client.connectionId()));
          features.queues().connectionGone(client.connectionId());
        });
  }

  /**
   * Takes requests to the active controller. Empty on a standalone node, which is always active.
   */
  private Optional<Forwarder> forwarder() {
    if (!settings.cluster().hasQuorum()) {
      return Optional.empty();
    }
    return Optional.of(
        new Forwarder(
            security.amongNodes(),
            controller,
            new Forwarder.Connections(
                forwards("barnabas-forward-"), forwards("barnabas-forward-slow-")),
            nodeId(),
            settings.cluster().interBrokerListener(),
            security.admission()));
  }

  private Peers forwards(String purpose) {
    return lifecycle.add(
        "Forwarding",
        new Peers(security.amongNodes(), purpose + nodeId(), PeerLimits.forClients()));
  }

  /**
   * Starts a node: locks its data directories, gets the cluster metadata, serves clients, and
   * begins to recover its partitions. Must run on a platform thread, because it fsyncs files.
   *
   * @throws StartupException if the node cannot start; all its parts are stopped then
   */
  public static Node start(World world, NodeSettings settings) throws StartupException {
    return start(world, settings, new Quorums());
  }

  /**
   * Starts a node that shows its state in a watch from the first moment on, and keeps samples of
   * the last hour. Simulated clusters do without these, which would add a thread to every seed.
   */
  public static Node start(World world, NodeSettings settings, NodeWatch watch)
      throws StartupException {
    Node node = start(world, settings, new Quorums(), watch);
    node.lifecycle.add("The sampling", node.diagnostics.beginSampling(node.ready));
    return node;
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
    Lifecycle lifecycle = new Lifecycle();
    try {
      Node node = new Node(world, settings, lifecycle, quorums, watch);
      node.startServing();
      return node;
    } catch (IOException e) {
      lifecycle.stopAll();
      throw new StartupException(
          "The data directory %s cannot be used: %s."
              .formatted(settings.metadataLogDir(), DiskErrors.reason(e)),
          e);
    } catch (SettingsException e) {
      lifecycle.stopAll();
      throw new StartupException(StartupException.sentence(e), e);
    } catch (StartupException | RuntimeException e) {
      lifecycle.stopAll();
      throw e;
    }
  }

  private NodeIdentity identity() {
    return new NodeIdentity(
        nodeId(),
        clusterId,
        NewIds.draw(world.randomness()),
        settings.rack(),
        security.endpoints(),
        settings.cluster().interBrokerListener(),
        List.copyOf(directories.byId().keySet()),
        SchemaSettings.withRegistry(settings, Features.supported()));
  }

  /**
   * While the disk hangs, refuses requests for partitions that other brokers can lead, and closes
   * connections whose requests wait for the disk.
   */
  private void standAside(Health disk) {
    replicas.setDiskHung(disk.isHung());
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

  List<Operation> operations() {
    return pipeline.operations();
  }

  public int nodeId() {
    return settings.nodeId();
  }

  public String clusterId() {
    return clusterId;
  }

  /** The newest cluster metadata that this node has. */
  public ClusterImage image() {
    return controller.image();
  }

  /** The bound addresses with their real ports, in the order of the listeners setting. */
  public List<InetSocketAddress> addresses() {
    return security.listeners().addresses();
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
      lifecycle.stopAll();
      closing.unlock();
    }
    if (ended.complete(Optional.empty())) {
      LOG.info("The node has stopped");
    }
  }
}
