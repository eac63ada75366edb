package io.barnabas.server;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.StartupException;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.forwarding.Forwarder;
import io.barnabas.api.pipeline.RequestPipeline;
import io.barnabas.api.plugins.Plugins;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.Controller;
import io.barnabas.control.identity.NewIds;
import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.diagnostics.DiagnosticsFeature;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.CodecLibraries;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.ClientServer;
import io.barnabas.plugins.NodePlugins;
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
import io.barnabas.server.membership.MemberSessions;
import io.barnabas.server.membership.MetadataNotes;
import io.barnabas.server.membership.OlderMetadata;
import io.barnabas.server.membership.StandaloneBroker;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Barnabas node: a broker, a controller, or both. Constructing a node has no side effects;
 * {@link #start} constructs one and then starts its parts. The node serves clients as soon as that
 * returns, and serves each partition as soon as the partition is recovered. Thread-safe.
 */
public final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** The parts that run once the node has locked its directories and has the cluster metadata. */
  private record Base(
      NodeSecurity security,
      DataDirectories data,
      LogDirectories directories,
      Controller controller,
      NodeIdentity self,
      MissingVoters missingVoters,
      MetadataNotes notes) {}

  /**
   * The parts of a node that serves clients.
   *
   * @param membership empty on a standalone node
   * @param ready completes when each partition is served or known to be offline
   */
  private record Running(
      Base base,
      Replicas replicas,
      RequestPipeline pipeline,
      DiagnosticsFeature diagnostics,
      Optional<ClusterMembership> membership,
      CompletableFuture<Void> ready) {}

  private final World world;
  private final NodeSettings settings;
  private final LiveSettings live;
  private final QuorumFactory quorums;
  private final NodeWatch watch;
  private final Lifecycle lifecycle = new Lifecycle();
  private final ReentrantLock closing = new ReentrantLock();

  /** Completes with the reason when a vital part fails, or empty when the node is closed. */
  private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();

  /** Null until the startup has finished. No caller gets the node before that. */
  private volatile @Nullable Running running;

  /** Whether the quorum's leadership was handed over. Guarded by {@link #closing}. */
  private boolean handedOver;

  private Node(World world, NodeSettings settings, QuorumFactory quorums, NodeWatch watch) {
    this.world = world;
    this.settings = settings;
    this.quorums = quorums;
    this.watch = watch;
    live = new LiveSettings(settings);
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
   * Starts a node that publishes its state to the watch during startup, and that samples its
   * diagnostics for the last hour. Simulated clusters do not sample, which saves them a thread.
   */
  public static Node start(World world, NodeSettings settings, NodeWatch watch)
      throws StartupException {
    Node node = start(world, settings, new Quorums(), watch);
    node.lifecycle.add(
        "The sampling", node.running().diagnostics().beginSampling(node.running().ready()));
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
    Node node = new Node(world, settings, quorums, watch);
    try {
      node.running = node.startParts();
      return node;
    } catch (IOException e) {
      node.lifecycle.stopAll();
      throw new StartupException(
          "The data directory %s cannot be used: %s."
              .formatted(settings.metadataLogDir(), DiskErrors.reason(e)),
          e);
    } catch (SettingsException e) {
      node.lifecycle.stopAll();
      throw new StartupException(StartupException.sentence(e), e);
    } catch (StartupException | RuntimeException e) {
      node.lifecycle.stopAll();
      throw e;
    }
  }

  /** Starts the parts, each after those that it needs. They stop in the opposite order. */
  private Running startParts() throws IOException, SettingsException, StartupException {
    world.heap().reserve(NodeCatalog.HEAP_SHARES);
    world.tasks().reportInOrder(NodeCatalog.TASKS);
    AuditTrail trail = AuditFeature.newTrail(world, settings);
    // Ports and certificates come first, so that a failure there leaves new directories empty.
    Optional<Plugins> plugins = openPlugins();
    var security =
        new NodeSecurity(world, settings, quorums.port(world, settings), trail, plugins, lifecycle);
    var progress = new StartProgress(world, settings, watch);
    ClientServer server = progress.startEarlyServer(security.listeners(), security.admission());
    lifecycle.add("The early server", server);

    Base base = openDirectoriesAndMetadata(security, progress);
    Controller controller = base.controller();
    LogDirectories directories = base.directories();
    Replicas replicas = startReplicas(base);
    var reconciler = new Reconciler(replicas, settings.get(StoreSettings.ENABLED));
    controller.onImage(reconciler::accept);
    var quotas = new Quotas(world.clock(), controller::image);
    controller.onImage(new ChangedSettings(world, lifecycle, live, directories, server)::accept);
    controller.onImage(new DeferredFsyncWarning(live::topicDefaults)::accept);
    Optional<MemberSessions> sessions = startMemberSessions(base);

    var audit = new AuditLog(world.clock(), trail);
    var pipeline =
        new RequestPipeline(
            world, controller, security.admission(), quotas, audit, forwarder(base));
    controller.countHeapFor(nodeId(), world.heap());
    Started features =
        new NodeFeatures(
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
                sessions.map(MemberSessions::requests))
            .start(lifecycle, server, watch, plugins);
    reconciler.release();

    // Until the broker has registered, the image describes its previous run. So the node may
    // neither judge its readiness nor give clients the brokers' addresses before that.
    Optional<ClusterMembership> membership = joinCluster(base, replicas, sessions);
    CompletableFuture<Void> ready = reconciler.whenReconciled();
    // The server is added again so that it stops before the coordinators and replicas that it uses.
    lifecycle.add("The server", server);
    features.all().forEach(feature -> feature.startTasks(lifecycle));
    server.open(
        pipeline.handlersByListener(
            nodeId(), security.listenersForNodes(), settings.controllerListenerName()),
        client -> {
          sessions.ifPresent(each -> each.connectionGone(client.connectionId()));
          features.queues().connectionGone(client.connectionId());
        });
    membership.ifPresent(
        each -> each.addDiskHealthListener(disk -> applyDiskHealth(disk, replicas, server)));
    base.data().logShutdownStates();
    watch.publishServing(ready, security.whenAuthorizerStarted());
    progress.logEnd(ready, replicas);
    return new Running(base, replicas, pipeline, features.diagnostics(), membership, ready);
  }

  private boolean hasPlugins() {
    return !settings.part(PluginSettings.class).classes().isEmpty();
  }

  private Optional<Plugins> openPlugins() throws SettingsException {
    return hasPlugins()
        ? Optional.of(lifecycle.add("The plug-ins", NodePlugins.open(world, settings)))
        : Optional.empty();
  }

  /**
   * Locks the data directories, starts the controller, waits until it has caught up with the
   * quorum, and checks the directories and the settings against the cluster metadata.
   */
  private Base openDirectoriesAndMetadata(NodeSecurity security, StartProgress progress)
      throws IOException, SettingsException, StartupException {
    var data = new DataDirectories(world, settings, lifecycle, quorums.isOnDisk(), this::fail);
    progress.onDirectoriesOpened(data);
    var control = new ControllerStart(world, settings, security);
    QuorumFactory.Opened opened = control.openQuorum(data, quorums);
    LogDirectories directories = data.logs();
    progress.reached(Stage.WAITS_FOR_CONTROLLER);
    CodecLibraries.chooseUnpackDirectory(
        world.disk(), directories.all().stream().map(LogDirectory::path).toList());
    var voters =
        lifecycle.add("The search for voters", new MissingVoters(world, settings, LOG::warn));
    var notes = lifecycle.add("The metadata notes", new MetadataNotes(world, directories));
    Controller controller =
        lifecycle.add("The controller", control.start(opened, directories, this::fail));
    controller.onLeadership(voters::onLeadershipChange);
    security.follow(controller::image);
    security.kerberos().follow(() -> live.asOf(controller.image()));
    MetadataCatchUp.await(world, opened.quorum(), controller, ended);
    controller.logEventsFor(nodeId());
    data.checkAgainst(controller.image());
    progress.reached(Stage.TAKES_PART);
    OverriddenSettings.log(live, controller.image());
    var self =
        new NodeIdentity(
            nodeId(),
            opened.clusterId(),
            NewIds.generate(world.randomness()),
            settings.rack(),
            security.endpoints(),
            settings.cluster().interBrokerListener(),
            List.copyOf(directories.byId().keySet()),
            SchemaSettings.addRegistryFeatureIfEnabled(settings, Features.supported()));
    return new Base(security, data, directories, controller, self, voters, notes);
  }

  private Replicas startReplicas(Base base) {
    var peers =
        new PeerLinks(base.security().interNodeWorld(), base.self(), base.controller(), live);
    ReplicaLinks links = lifecycle.add("The links to other replicas", peers).links();
    var replicas = new Replicas(world, base.directories(), nodeId(), live::topicDefaults, links);
    return lifecycle.add("The replicas", replicas);
  }

  /** Starts tracking the other brokers' heartbeats. Returns empty on a standalone node. */
  private Optional<MemberSessions> startMemberSessions(Base base) {
    if (!settings.cluster().hasQuorum()) {
      return Optional.empty();
    }
    var sessions =
        new MemberSessions(
            world,
            base.security().interNodeWorld(),
            base.self(),
            settings.cluster(),
            base.controller());
    return Optional.of(lifecycle.add("The sessions of brokers", sessions));
  }

  /** Registers this node and waits until it has joined. Returns empty on a standalone node. */
  private Optional<ClusterMembership> joinCluster(
      Base base, Replicas replicas, Optional<MemberSessions> sessions)
      throws IOException, StartupException {
    DirectoryStatus status =
        DirectoryStatus.of(base.controller(), replicas, live, base.directories());
    if (sessions.isEmpty()) {
      new StandaloneBroker(base.self(), base.controller(), base.directories(), status).join();
      // The restore markers must be gone before a new metadata note is written. With both on
      // disk, the next startup would take a backup's folders for newer than the metadata.
      OlderMetadata.removeMarks(world.disk(), settings, base.directories());
      base.controller().onImage(base.notes()::accept);
      return Optional.empty();
    }
    var member =
        new ClusterMembership(
            world,
            base.security().interNodeWorld(),
            base.self(),
            settings.cluster(),
            base.controller(),
            base.directories(),
            status,
            sessions.get());
    lifecycle.add("The membership", member).join(ended);
    return Optional.of(member);
  }

  /** Creates the forwarder of requests to the active controller. A standalone node needs none. */
  private Optional<Forwarder> forwarder(Base base) {
    if (!settings.cluster().hasQuorum()) {
      return Optional.empty();
    }
    World amongNodes = base.security().interNodeWorld();
    Peers usual = forwardingPeers(amongNodes, "barnabas-forward-");
    return Optional.of(
        new Forwarder(
            amongNodes,
            base.controller(),
            new Forwarder.Connections(
                usual,
                forwardingPeers(amongNodes, "barnabas-forward-slow-"),
                hasPlugins() ? forwardingPeers(amongNodes, "barnabas-forward-clients-") : usual),
            nodeId(),
            settings.cluster().interBrokerListener(),
            base.security().admission()));
  }

  private Peers forwardingPeers(World amongNodes, String clientIdPrefix) {
    var peers = new Peers(amongNodes, clientIdPrefix + nodeId(), PeerLimits.forClients());
    return lifecycle.add("Forwarding", peers);
  }

  private Running running() {
    return Objects.requireNonNull(running, "The node has not started");
  }

  /**
   * While the disk hangs, refuses requests for partitions that other brokers can lead, and closes
   * connections whose requests wait for the disk.
   */
  private static void applyDiskHealth(Health disk, Replicas replicas, ClientServer server) {
    replicas.setDiskHung(disk.isHung());
    if (disk.isHung()) {
      server.closeStuckConnections(new StuckAppends(replicas), "the disk holds its request up");
    } else {
      server.resetStuckDetection();
    }
  }

  /**
   * Hands the leaderships of partitions, and then of the quorum, to other nodes. Must run while
   * this node still serves. A failure is only logged, because the node must stop anyway.
   */
  private void handOverLeaderships() {
    Optional<ClusterMembership> membership = running().membership();
    try {
      membership.ifPresent(ClusterMembership::leave);
      if (!handedOver && membership.isPresent() && !running().base().controller().handOver()) {
        LOG.warn("The node stops while no other node can become the active controller");
      }
      handedOver = true;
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
    return running().pipeline().operations();
  }

  public int nodeId() {
    return settings.nodeId();
  }

  public String clusterId() {
    return running().base().self().clusterId();
  }

  /** The newest cluster metadata that this node has. */
  public ClusterImage image() {
    return running().base().controller().image();
  }

  /** The bound addresses with their real ports, in the order of the listeners setting. */
  public List<InetSocketAddress> addresses() {
    return running().base().security().listeners().addresses();
  }

  /**
   * Waits until each partition is served or known to be offline. Returns false if the node is
   * closed first.
   */
  public boolean awaitReady() {
    try {
      running().ready().join();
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
    return running().replicas().offline();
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
    watch.publishStopping();
    closing.lock();
    try {
      // Otherwise, when a whole cluster stops, its last nodes would warn of unreachable voters.
      running().base().missingVoters().close();
      handOverLeaderships();
    } finally {
      lifecycle.stopAll();
      closing.unlock();
    }
    if (ended.complete(Optional.empty())) {
      LOG.info("The node has stopped");
    }
  }
}
