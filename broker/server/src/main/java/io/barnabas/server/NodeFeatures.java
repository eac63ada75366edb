package io.barnabas.server;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.StartupException;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.RequestPipeline;
import io.barnabas.api.plugins.Plugins;
import io.barnabas.api.plugins.Policies;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.balancer.BalancerFeature;
import io.barnabas.balancer.report.BalancerReports;
import io.barnabas.cluster.configs.ConfigsFeature;
import io.barnabas.cluster.discovery.DiscoveryFeature;
import io.barnabas.cluster.partitions.ElectionReports;
import io.barnabas.cluster.partitions.LogDirsFeature;
import io.barnabas.cluster.partitions.PartitionsFeature;
import io.barnabas.cluster.quorum.QuorumFeature;
import io.barnabas.cluster.telemetry.TelemetryFeature;
import io.barnabas.cluster.topics.TopicsFeature;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.diagnostics.DiagnosticsFeature;
import io.barnabas.diagnostics.NodeStorage;
import io.barnabas.diagnostics.clients.ClientsFeature;
import io.barnabas.diagnostics.history.HistoryFeature;
import io.barnabas.groups.Groups;
import io.barnabas.groups.GroupsFeature;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.mirror.MirrorFeature;
import io.barnabas.net.server.ClientServer;
import io.barnabas.queues.QueuesFeature;
import io.barnabas.queues.group.ShareGroupExtension;
import io.barnabas.queues.group.ShareGroupTopics;
import io.barnabas.queues.group.ShareGroups;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateFeature;
import io.barnabas.records.RecordsFeature;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.replication.ReplicationSettings;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.schemas.SchemaRegistry;
import io.barnabas.schemas.SchemaSettings;
import io.barnabas.schemas.SchemasFeature;
import io.barnabas.schemas.topic.RegistryNode;
import io.barnabas.security.NodeSecurity;
import io.barnabas.server.audit.AuditFeature;
import io.barnabas.server.http.RegistryStart;
import io.barnabas.server.membership.DiskHealth;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.TieringFeature;
import io.barnabas.transactions.OffsetMarkers;
import io.barnabas.transactions.TransactionCoordinators;
import io.barnabas.transactions.TransactionsFeature;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds and starts the features of a node from the parts that they need.
 *
 * @param members handles brokers' registrations and heartbeats; empty on a standalone node
 */
record NodeFeatures(
    World world,
    LiveSettings live,
    NodeSecurity security,
    Controller controller,
    Replicas replicas,
    LogDirectories directories,
    Quotas quotas,
    AuditLog audit,
    AuditTrail trail,
    RequestPipeline pipeline,
    Optional<MembershipRequests> members) {
  record Started(List<Feature> all, QueuesFeature queues, DiagnosticsFeature diagnostics) {}

  /** Builds all features, then starts them in the order of the list. */
  Started start(
      Lifecycle lifecycle, ClientServer server, NodeWatch watch, Optional<Plugins> plugins)
      throws StartupException {
    NodeSettings settings = live.atStart();
    InternalClient client = client(settings);
    int nodeId = settings.nodeId();
    Supplier<ClusterImage> images = controller::image;
    replicas.useReadBarrier(controller::readBarrier);
    MetadataWriter writer = writer();
    Optional<Policies> policies = loadPolicies(plugins);
    TransactionCoordinators coordinators = new TransactionCoordinators(images, client);
    lifecycle.add("The connections to coordinators", coordinators);
    TransactionVerifier verifier = new TransactionVerifier(world, coordinators);
    FetchLimits limits = FetchLimits.of(settings, security.listenersForNodes());
    var streamMode = ReplicationSettings.streamMode(live, images);
    QueuesFeature queues =
        new QueuesFeature(world, live, images, replicas, client, quotas, limits.fetchMaxBytes());
    var shareState = new ShareStateFeature(world, settings, controller, replicas);
    var shareGroups = new ShareGroupExtension(world, settings, queues.store());
    GroupsFeature groups =
        new GroupsFeature(
            world, settings, controller, replicas, client, verifier, Optional.of(shareGroups));
    OffsetMarkers offsets = groups.coordinator()::endTransaction;
    TieringFeature tiering =
        new TieringFeature(
            world, live, controller, replicas, client, groups::loadedOffsets, pipeline::topic);
    MirrorFeature mirror =
        new MirrorFeature(
            world, live, controller, replicas, client, audit, security.kerberos().ofMirrors());
    var schemas = new SchemasFeature(world, settings, images, registry(client, lifecycle));
    var storage = new NodeStorage(replicas, directories, DiskHealth.HUNG_NANOS);
    var diagnostics = new DiagnosticsFeature(world, live, controller, storage);
    List<Feature> features =
        List.of(
            new RecordsFeature(
                world, images, replicas, quotas, verifier, limits, streamMode, schemas),
            new DiscoveryFeature(settings, images, replicas, client, SharePartitionKey::canonical),
            new TopicsFeature(world.randomness(), live, images, writer, quotas, policies),
            new PartitionsFeature(world, settings, controller, writer, replicaEnds()),
            new ElectionReports(nodeId, images, replicas, replicaEnds()),
            new LogDirsFeature(world.disk(), live, images, replicas, directories),
            configs(writer, client, policies, lifecycle),
            new QuorumFeature(world, settings, controller, members),
            new TelemetryFeature(world, settings, images, watch.clientMetrics()),
            security.feature(controller, writer, audit),
            shareState,
            queues,
            groups,
            new ShareGroups(groups.coordinator(), images, queues.store(), replicas, Groups::client),
            new TransactionsFeature(
                world, settings, controller, replicas, client, coordinators, offsets),
            tiering,
            mirror,
            schemas,
            diagnostics,
            new HistoryFeature(controller::history),
            new ClientsFeature(world.clock(), nodeId, images, server.clientTable()),
            new BalancerFeature(world, live, controller, client, pipeline::topic),
            new BalancerReports(world.clock(), nodeId, live, controller, replicas::sizeBytes),
            new AuditFeature(world, settings, images, client, trail));
    pipeline.install(features);
    features.forEach(feature -> feature.start(lifecycle));
    watch.publishParts(
        new NodeParts(
            controller,
            replicas,
            directories,
            groups.coordinator(),
            groups::overduePartitions,
            queues.stats(),
            shareState::positions,
            server,
            quotas,
            security,
            mirror::report,
            tiering.stats(),
            schemas.stats()));
    return new Started(features, queues, diagnostics);
  }

  private Optional<Policies> loadPolicies(Optional<Plugins> plugins) throws StartupException {
    return plugins.isPresent()
        ? plugins.get().loadPolicies(name -> pipeline.topic(name).isPresent())
        : Optional.empty();
  }

  private MetadataWriter writer() {
    return new MetadataWriter(
        world, controller, () -> replicas.whenReconciled(DiskHealth.HUNG_NANOS));
  }

  private Optional<ReplicaEndOffsets> replicaEnds() {
    return members.map(MembershipRequests::replicas);
  }

  private ConfigsFeature configs(
      MetadataWriter writer,
      InternalClient client,
      Optional<Policies> policies,
      Lifecycle lifecycle) {
    ShareGroupTopics topics = new ShareGroupTopics(controller::image, client);
    lifecycle.add("The look-ups of share groups' topics", topics);
    return new ConfigsFeature(
        live,
        controller::image,
        writer,
        live.atStart()::hasTlsValue,
        topics::topicsOfGroup,
        policies);
  }

  private Optional<SchemaRegistry> registry(InternalClient client, Lifecycle lifecycle)
      throws StartupException {
    Optional<ListenerAddress> address = SchemaSettings.listener(live.atStart());
    if (address.isEmpty()) {
      return Optional.empty();
    }
    RegistryNode node =
        new RegistryNode(world, live, controller, replicas, client, security.admission(), audit);
    return Optional.of(RegistryStart.build(node, security, address.get(), lifecycle));
  }

  private InternalClient client(NodeSettings settings) {
    return new InternalClient(
        security.interNodeWorld(),
        settings.nodeId(),
        settings.cluster().interBrokerListener(),
        pipeline);
  }
}
