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

/** The quorums that ship: Apache Ratis if the settings name voters, else a standalone node's. */
public final class Quorums implements QuorumFactory {
  /** Cannot be a partition's folder, because the names of those end with a number. */
  private static final String STANDALONE_FOLDER = "quorum";

  private static final String FOLDER = "raft";

  /** Empty until a node with a quorum has asked for it. */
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
      return takenOver(world, settings, identity, initial);
    }
    boolean wasStandalone = world.disk().exists(standalone) && !RatisQuorum.isKnownIn(raft);
    if (!settings.cluster().hasQuorum()) {
      if (world.disk().exists(raft) && !wasStandalone) {
        throw ofSeveralNodes(path);
      }
      return standalone(world, settings, identity);
    }
    if (wasStandalone) {
      refuseIfRestored(world, path);
      refuseIfStrays(world, settings);
    } else if (identity.clusterId().isPresent() && !RatisQuorum.isKnownIn(raft)) {
      throw forgotten(path, identity.clusterId().get());
    }
    ExistingData data = existingData(world, settings, identity, wasStandalone, Set.of());
    return several(world, settings, identity, data, standalone);
  }

  @Override
  public Opened join(
      World world, NodeSettings settings, DirectoryIdentity identity, OrphanedPartitions orphans)
      throws IOException, StartupException {
    DirectoryIdentity expected =
        new DirectoryIdentity(
            Optional.of(orphans.clusterId()), identity.nodeId(), identity.directoryId());
    ExistingData existingData = existingData(world, settings, expected, false, Set.of());
    return several(
        world,
        settings,
        expected,
        existingData.withOrphansIn(orphans.directory()),
        settings.metadataLogDir().resolve(STANDALONE_FOLDER));
  }

  /** Opens the first quorum of a node whose directories were taken over from Kafka. */
  private Opened takenOver(
      World world, NodeSettings settings, DirectoryIdentity identity, Path initial)
      throws IOException, StartupException {
    ClusterImage image =
        StoredMetadata.read(
            world, identity.clusterId().orElseThrow(), SingleNodeQuorum.stored(world, initial));
    if (settings.cluster().hasQuorum()) {
      var plan = new ExistingData.Plan(image.digest(), StoredMetadata.ofTakeover(image));
      ExistingData data = existingData(world, settings, identity, false, Set.of()).with(plan);
      return several(world, settings, identity, data, initial);
    }
    Path path = settings.metadataLogDir();
    if (!image.brokers().keySet().equals(Set.of(settings.nodeId()))
        || RatisQuorum.isKnownIn(path.resolve(FOLDER))) {
      throw ofSeveralNodes(path);
    }
    world.disk().rename(initial, path.resolve(STANDALONE_FOLDER));
    world.disk().fsyncDirectory(path);
    return standalone(world, settings, identity);
  }

  private static StartupException ofSeveralNodes(Path path) {
    return new StartupException(
        "The data in %s is of a cluster of several nodes: set controller.quorum.voters."
            .formatted(path));
  }

  /** Only a standalone start skips the epochs and ids that were given out after the backup. */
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

  /** Topics that the metadata lacks can only be brought back while the node is standalone. */
  private static void refuseIfStrays(World world, NodeSettings settings)
      throws IOException, StartupException {
    for (Path directory : settings.logDirs()) {
      if (!DirectoryIdentity.isIn(world.disk(), directory)) {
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
   * The earlier metadata of this node, with which it may bootstrap or re-bootstrap a cluster.
   *
   * @param givenUp the nodes that a re-bootstrap leaves out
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
                StoredMetadata.ofStandaloneNode(
                    world,
                    identity.clusterId().orElseThrow(),
                    SingleNodeQuorum.stored(world, path.resolve(STANDALONE_FOLDER))))
            : Optional.empty();
    boolean restored = takeMark(world, path);
    return new ExistingData(
        standalone,
        stored ->
            StoredMetadata.perhapsIncomplete(
                world, identity.clusterId().orElseThrow(), stored, givenUp, restored));
  }

  /**
   * Moves the operator's mark for restored metadata into the quorum's own file. A bootstrap
   * replaces that file in one step, and its result no longer counts as a copy.
   *
   * @return whether the quorum's files are a copy
   */
  private static boolean takeMark(World world, Path path) throws IOException {
    Path raft = path.resolve(FOLDER);
    if (RestoreMark.METADATA.isIn(world.disk(), path)) {
      RatisQuorum.declareRestored(raft);
      RestoreMark.METADATA.remove(world.disk(), path);
    }
    return RatisQuorum.isRestored(raft);
  }

  /**
   * The error for a directory that names its cluster but lacks the quorum's files. The cluster id
   * is noted only after those files exist, so they were lost. A node without its votes must not
   * vote again as the same member: it could contradict them.
   */
  static StartupException forgotten(Path path, String clusterId) {
    return new StartupException(
        ("The data in %s is of cluster %s, but %s is gone, in which this node kept what it"
                + " promised to the other voters: restore %s as it was last, or empty the whole"
                + " data directory, not only a part of it, so that the node joins as a new one.")
            .formatted(path, clusterId, path.resolve(FOLDER), FOLDER));
  }

  /**
   * Waits until the node belongs to a cluster.
   *
   * @param former the folder of the metadata from before the quorum; set aside once the quorum has
   *     taken that over
   */
  private Opened several(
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
      // The last character of an id has four bits too many, and Kafka keeps any spelling.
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
   * The options with which a stopped node re-bootstraps its cluster.
   *
   * @param others the controllers that it gives up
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
            () -> uuid(NewIds.draw(world.randomness())),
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
