package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.StoredMetadata;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.identity.NewIds;
import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.quorum.ratis.RatisQuorum;
import io.barnabas.quorum.ratis.RatisRehearsal;
import io.barnabas.quorum.ratis.config.ExistingData;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.security.controller.ControllerPort;
import io.barnabas.security.controller.ReverseConnections;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Opens the production quorums: Apache Ratis if the settings name controllers, and otherwise the
 * file-based quorum of a standalone node.
 */
public final class Quorums implements QuorumFactory {
  /**
   * The folder of a standalone node's metadata. It cannot clash with a partition's folder, whose
   * name ends with a number.
   */
  private static final String STANDALONE_FOLDER = "quorum";

  private static final String FOLDER = "raft";

  /** The quorum's connections, created on first use. Always empty on a standalone node. */
  private volatile Optional<ControllerPort> port = Optional.empty();

  Quorums() {}

  /** For the AOT cache: loads the classes that only some failovers need. */
  public static void rehearse() {
    RatisRehearsal.describeReply();
  }

  @Override
  public Optional<ControllerPort> port(World world, NodeSettings settings) throws StartupException {
    if (port.isEmpty() && settings.cluster().hasQuorum()) {
      port = Optional.of(new ControllerPort(world, settings));
    }
    return port;
  }

  @Override
  public boolean isOnDisk() {
    return true;
  }

  @Override
  public Opened open(World world, NodeSettings settings, DirectoryIdentity identity)
      throws IOException, StartupException {
    Path path = settings.metadataLogDir();
    Path standalone = path.resolve(STANDALONE_FOLDER);
    Path raft = path.resolve(FOLDER);
    Path initial = path.resolve(TakeoverStage.INITIAL_METADATA);
    if (world.disk().exists(initial)) {
      return openAfterTakeover(world, settings, identity, initial);
    }
    boolean wasStandalone = world.disk().exists(standalone) && !RatisQuorum.hasClusterFile(raft);
    if (!settings.cluster().hasQuorum()) {
      if (world.disk().exists(raft) && !wasStandalone) {
        throw clusterDataError(path);
      }
      return standalone(world, settings, identity);
    }
    if (wasStandalone) {
      refuseIfRestored(world, path);
      refuseIfStrays(world, settings);
    } else if (identity.clusterId().isPresent() && !RatisQuorum.hasClusterFile(raft)) {
      throw lostQuorumFilesError(path, identity.clusterId().get());
    }
    ExistingData data = existingData(world, settings, identity, wasStandalone, Set.of());
    return openRaftQuorum(world, settings, identity, data, standalone);
  }

  @Override
  public Opened join(
      World world, NodeSettings settings, DirectoryIdentity identity, OrphanedPartitions orphans)
      throws IOException, StartupException {
    DirectoryIdentity expected =
        new DirectoryIdentity(
            Optional.of(orphans.clusterId()), identity.nodeId(), identity.directoryId());
    ExistingData existingData = existingData(world, settings, expected, false, Set.of());
    return openRaftQuorum(
        world,
        settings,
        expected,
        existingData.withOrphansIn(orphans.directory()),
        settings.metadataLogDir().resolve(STANDALONE_FOLDER));
  }

  /** Opens the first quorum of a node whose directories were taken over from Kafka. */
  private Opened openAfterTakeover(
      World world, NodeSettings settings, DirectoryIdentity identity, Path initial)
      throws IOException, StartupException {
    ClusterImage image =
        StoredMetadata.read(
            world,
            identity.clusterId().orElseThrow(),
            SingleNodeQuorum.storedEntries(world, initial));
    if (settings.cluster().hasQuorum()) {
      var plan =
          new ExistingData.Plan(image.digest(), StoredMetadata.initialStateForTakeover(image));
      ExistingData data =
          existingData(world, settings, identity, false, Set.of()).withTakeoverPlan(plan);
      return openRaftQuorum(world, settings, identity, data, initial);
    }
    Path path = settings.metadataLogDir();
    if (!image.brokers().keySet().equals(Set.of(settings.nodeId()))
        || RatisQuorum.hasClusterFile(path.resolve(FOLDER))) {
      throw clusterDataError(path);
    }
    world.disk().rename(initial, path.resolve(STANDALONE_FOLDER));
    world.disk().fsyncDirectory(path);
    return standalone(world, settings, identity);
  }

  private static StartupException clusterDataError(Path path) {
    return new StartupException(
        "The data in %s is of a cluster of several nodes: set controller.quorum.voters."
            .formatted(path));
  }

  /**
   * Refuses to turn a restored backup of a standalone node into a cluster. Only a standalone
   * startup skips the leader epochs and producer IDs that were issued after the backup.
   */
  private static void refuseIfRestored(World world, Path path)
      throws IOException, StartupException {
    if (RestoreMark.METADATA.isIn(world.disk(), path)) {
      throw new StartupException(
          ("%s is a backup of a standalone node. If other nodes have joined its cluster since,"
                  + " empty its data directories, so that it joins them. Otherwise start it once"
                  + " without controller.quorum.voters.")
              .formatted(path));
    }
  }

  /**
   * Refuses to turn a standalone node into a cluster while stray folders hold records, because
   * their topics can be recovered only while the node is standalone.
   */
  private static void refuseIfStrays(World world, NodeSettings settings)
      throws IOException, StartupException {
    for (Path directory : settings.logDirs()) {
      if (!DirectoryIdentity.existsIn(world.disk(), directory)) {
        continue;
      }
      StrayFolders folders = new StrayFolders(world.disk(), directory);
      for (StoredPartition stray : folders.listStrays()) {
        if (folders.hasRecords(stray)) {
          throw new StartupException(
              ("%s has records that this node does not serve, and a cluster of several nodes could"
                      + " not bring them back: see 'barnabas strays --help', or move the folders"
                      + " that end in -stray elsewhere. Then start the node again.")
                  .formatted(stray.folder()));
        }
      }
    }
  }

  /**
   * Collects this node's earlier metadata, from which it may bootstrap or re-bootstrap a quorum.
   *
   * @param givenUp the IDs of the lost nodes that a re-bootstrap leaves out
   */
  private static ExistingData existingData(
      World world,
      NodeSettings settings,
      DirectoryIdentity identity,
      boolean wasStandalone,
      Set<Integer> givenUp)
      throws IOException {
    Path path = settings.metadataLogDir();
    Optional<InitialState> standalone =
        wasStandalone
            ? Optional.of(
                StoredMetadata.initialStateFromStandaloneNode(
                    world,
                    identity.clusterId().orElseThrow(),
                    SingleNodeQuorum.storedEntries(world, path.resolve(STANDALONE_FOLDER))))
            : Optional.empty();
    boolean restored = consumeRestoreMarker(world, path);
    return new ExistingData(
        standalone,
        stored ->
            StoredMetadata.initialStateForRebootstrap(
                world, identity.clusterId().orElseThrow(), stored, givenUp, restored));
  }

  /**
   * Moves the marker file of a restore into the quorum's own state file. A bootstrap replaces that
   * file atomically, which clears the mark.
   *
   * @return whether the quorum's files were restored from a copy
   */
  private static boolean consumeRestoreMarker(World world, Path path) throws IOException {
    Path raft = path.resolve(FOLDER);
    if (RestoreMark.METADATA.isIn(world.disk(), path)) {
      RatisQuorum.declareRestored(raft);
      RestoreMark.METADATA.remove(world.disk(), path);
    }
    return RatisQuorum.isRestored(raft);
  }

  /**
   * Builds the error for a directory that has a cluster ID but lacks the quorum's files. The ID is
   * written only after those files, so they were lost. A node that has lost its votes must not vote
   * again as the same member, because it could contradict them.
   */
  static StartupException lostQuorumFilesError(Path path, String clusterId) {
    return new StartupException(
        ("The data in %s is of cluster %s, but %s is gone, in which this node kept what it"
                + " promised to the other voters: restore %s as it was last, or empty the whole"
                + " data directory, not only a part of it, so that the node joins as a new one.")
            .formatted(path, clusterId, path.resolve(FOLDER), FOLDER));
  }

  /**
   * Opens the Raft quorum, and blocks until the node has bootstrapped or joined a cluster.
   *
   * @param former the folder with the metadata from before the quorum, which is set aside once the
   *     quorum contains that metadata
   */
  private Opened openRaftQuorum(
      World world,
      NodeSettings settings,
      DirectoryIdentity identity,
      ExistingData data,
      Path former)
      throws IOException, StartupException {
    RatisOptions options = options(world, settings, identity).with(data);
    RatisQuorum quorum = RatisQuorum.open(world, options);
    boolean bootstrapped = false;
    try {
      port.orElseThrow().follow(quorum, options);
      UUID id = quorum.bootstrapped().join();
      RatisQuorum.setAside(former, options.directory());
      bootstrapped = true;
      // Prefer the stored spelling: an ID's last character has four unused bits, which Kafka keeps.
      String plain = new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
      return new Opened(quorum, identity.clusterId().or(settings::clusterId).orElse(plain));
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw new StartupException(StartupException.sentence(cause), cause);
      }
      throw e;
    } finally {
      if (!bootstrapped) {
        quorum.close();
      }
    }
  }

  /**
   * Returns the quorum options with which a stopped node re-bootstraps its cluster.
   *
   * @param others the IDs of the controllers that are declared lost
   */
  static RatisOptions forRecovery(
      World world, NodeSettings settings, DirectoryIdentity identity, Set<Integer> others)
      throws IOException, StartupException {
    return new Quorums()
        .options(world, settings, identity)
        .with(existingData(world, settings, identity, false, others));
  }

  private RatisOptions options(World world, NodeSettings settings, DirectoryIdentity identity)
      throws StartupException {
    ClusterSettings cluster = settings.cluster();
    InetSocketAddress told =
        cluster
            .quorumAddress()
            .map(own -> InetSocketAddress.createUnresolved(own.host(), own.port()))
            .orElseGet(
                () -> ReverseConnections.address(settings.nodeId(), uuid(identity.directoryId())));
    RatisTuning usual = RatisTuning.defaults();
    ControllerPort connections = port(world, settings).orElseThrow();
    return new RatisOptions(
            settings.metadataLogDir().resolve(FOLDER),
            settings.nodeId(),
            uuid(identity.directoryId()),
            () -> uuid(NewIds.generate(world.randomness())),
            clusterId(settings, identity),
            "",
            told.getPort(),
            told.getHostString(),
            told.getPort(),
            controllers(cluster),
            connections.grpcTls(),
            new RatisTuning(
                cluster.electionTimeoutMs(),
                2 * cluster.electionTimeoutMs(),
                usual.snapshotAfterEntries(),
                cluster.snapshotBytes(),
                usual.keptEntries(),
                usual.maxEntryBytes()))
        .with(connections.streams())
        .with(
            new RatisOptions.Roles(
                cluster.isBroker(), cluster.isController(), cluster.autoJoins()));
  }

  private static List<RatisOptions.Voter> controllers(ClusterSettings cluster) {
    return Stream.concat(
            cluster.voters().stream()
                .map(each -> new RatisOptions.Voter(each.nodeId(), each.host(), each.port())),
            cluster.bootstrapServers().stream()
                .map(each -> RatisOptions.Voter.bootstrapServer(each.host(), each.port())))
        .toList();
  }

  /** The cluster id of the directory or else of the settings, if either has one. */
  private static Optional<UUID> clusterId(NodeSettings settings, DirectoryIdentity identity)
      throws StartupException {
    Optional<String> said = identity.clusterId().or(settings::clusterId);
    try {
      return said.map(Uuid::fromString).map(Quorums::uuid);
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          ("The setting cluster.id must be 22 characters as a cluster draws them, such as"
                  + " iyTk3ZqORyeKZjkWMZsPDg, in a cluster of several nodes; not %s.")
              .formatted(said.orElse("")),
          e);
    }
  }

  private static UUID uuid(Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  private static Opened standalone(World world, NodeSettings settings, DirectoryIdentity identity)
      throws IOException {
    ListenerAddress told = settings.advertisedListeners().getFirst();
    QuorumMember self =
        new QuorumMember(settings.nodeId(), uuid(identity.directoryId()), told.host(), told.port());
    Path folder = settings.metadataLogDir().resolve(STANDALONE_FOLDER);
    return new Opened(
        SingleNodeQuorum.open(world, self, folder, SingleNodeOptions.defaults()),
        identity.clusterId().orElseThrow());
  }
}
