package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.identity.DirectoryContent;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.identity.ForeignDirectoryException;
import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.control.identity.UnusableDirectoryException;
import io.barnabas.log.directory.MountPoints;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Checks that the data directories belong to this node. It only reads, so a refused directory is
 * left unchanged, without even a lock file.
 *
 * <p>A directory without folders is new, and may be used if its disk is mounted. Any other
 * directory must name this node and its cluster in {@code meta.properties}, and must not have been
 * used last by an Apache Kafka broker.
 *
 * <p>The cluster metadata must be in the metadata directory, in {@code quorum/} or {@code raft/}.
 * Only a member of a cluster may lack it, and only if that directory is empty. The node then gets
 * the metadata from other nodes before it touches its partitions.
 */
final class OwnDirectories {
  private final Disk disk;
  private final NodeSettings settings;
  private final Path metadata;
  private final Map<Path, DirectoryContent> contents = new LinkedHashMap<>();
  private final Map<Path, DirectoryIdentity> identities = new LinkedHashMap<>();
  private final Map<Path, IOException> unreadable = new LinkedHashMap<>();

  /**
   * The result of checking the data directories.
   *
   * @param usedBefore the directories that a node has used before
   * @param unreadable the directories whose disks cannot be read or are not mounted, so that their
   *     owner is unknown
   * @param mountPoints where the directories were mounted at the last startup
   * @param orphans partitions whose metadata the node must get from other nodes
   */
  record Found(
      Set<Path> usedBefore,
      Map<Path, IOException> unreadable,
      MountPoints mountPoints,
      Optional<OrphanedPartitions> orphans) {}

  private OwnDirectories(Disk disk, NodeSettings settings) {
    this.disk = disk;
    this.settings = settings;
    metadata = settings.metadataLogDir();
  }

  /**
   * Checks that all readable directories belong to this node, and returns what was found in them.
   *
   * @param hasMetadataOnDisk whether the quorum stores its state in the metadata directory
   * @throws StartupException if a directory may belong to another program, or is incomplete
   * @throws SettingsException if a directory belongs to another node or cluster
   */
  static Found check(Disk disk, NodeSettings settings, boolean hasMetadataOnDisk)
      throws SettingsException, StartupException {
    OwnDirectories directories = new OwnDirectories(disk, settings);
    Set<Path> all = new LinkedHashSet<>(List.of(directories.metadata));
    all.addAll(settings.logDirs());
    for (Path path : all) {
      directories.inspectDirectory(path);
    }
    directories.checkIdsAreConsistent();
    MountPoints mountPoints = new MountPoints(disk, all, directories.identities.keySet());
    for (Path path : all) {
      directories.checkIsMounted(path, mountPoints);
    }
    Optional<OrphanedPartitions> orphans = Optional.empty();
    if (hasMetadataOnDisk) {
      directories.checkMetadataIsThere();
      orphans = directories.orphans();
    }
    return new Found(
        Set.copyOf(directories.identities.keySet()),
        Map.copyOf(directories.unreadable),
        mountPoints,
        orphans);
  }

  private void inspectDirectory(Path path) throws SettingsException, StartupException {
    try {
      if (!disk.isDirectory(path)) {
        return;
      }
      if (isInUse(path)) {
        throw DataDirectories.inUse(path);
      }
      DirectoryContent content = DirectoryContent.of(disk, path);
      refuseIfKafkas(path, content);
      DirectoryIdentity.readAndCheck(disk, path, settings.nodeId(), settings.clusterId())
          .ifPresent(identity -> identities.put(path, identity));
      contents.put(path, content);
    } catch (ForeignDirectoryException e) {
      throw new SettingsException(String.valueOf(e.getMessage()));
    } catch (UnusableDirectoryException e) {
      throw DataDirectories.unusable(path, e);
    } catch (IOException e) {
      leaveOut(path, e);
    }
  }

  private void checkIsMounted(Path path, MountPoints mountPoints) throws StartupException {
    try {
      if (!identities.containsKey(path) && !unreadable.containsKey(path)) {
        mountPoints.checkNewDirectoryIsMounted(path);
      }
    } catch (IOException e) {
      leaveOut(path, e);
    }
  }

  private void leaveOut(Path path, IOException cause) throws StartupException {
    if (path.equals(metadata)) {
      throw DataDirectories.unusable(path, cause);
    }
    unreadable.put(path, cause);
  }

  private void refuseIfKafkas(Path path, DirectoryContent content)
      throws IOException, StartupException {
    TakeoverStage stage = TakeoverStage.of(disk, path);
    if (stage.isHalfDone()) {
      throw new StartupException(
          ("The takeover of %s from Apache Kafka is half done. Repeat the command that was"
                  + " interrupted: 'barnabas takeover apply', 'barnabas start --take-over' or"
                  + " 'barnabas takeover undo'.")
              .formatted(path));
    }
    boolean isOfZooKeeper =
        stage == TakeoverStage.KAFKAS && DirectoryIdentity.isOfZooKeeper(disk, path);
    if (content.isKafkas() || isOfZooKeeper) {
      throw new StartupException(
          ("%s is the data directory of an Apache Kafka broker, and nothing in it was changed. To"
                  + " take over a single node, type 'barnabas start --take-over%s FILE' with its"
                  + " server.properties. For a cluster, see 'barnabas takeover --help'. To begin"
                  + " empty, set log.dirs to another directory.")
              .formatted(path, isOfZooKeeper ? " --zookeeper-data DIR" : ""));
    }
  }

  /**
   * Returns whether another process holds the directory's lock file. Apache Kafka's brokers lock
   * the same file.
   */
  private boolean isInUse(Path path) throws IOException {
    Path lock = path.resolve(".lock");
    if (!disk.exists(lock)) {
      return false;
    }
    Optional<Closeable> held = disk.tryLock(lock);
    if (held.isPresent()) {
      held.get().close();
    }
    return held.isEmpty();
  }

  private void checkIdsAreConsistent() throws SettingsException, StartupException {
    Map<Uuid, Path> byId = new HashMap<>();
    Optional<Path> first =
        identities.keySet().stream().filter(path -> clusterOf(path).isPresent()).findFirst();
    Optional<String> cluster = first.flatMap(this::clusterOf);
    for (Map.Entry<Path, DirectoryIdentity> each : identities.entrySet()) {
      Uuid id = each.getValue().directoryId();
      Path same = id.equals(Uuid.ZERO_UUID) ? null : byId.put(id, each.getKey());
      if (same != null) {
        throw new StartupException(
            "The data directories %s and %s have the same directory.id: remove the one that is a"
                    .formatted(same, each.getKey())
                + " copy.");
      }
      Optional<String> its = each.getValue().clusterId();
      if (cluster.isPresent() && its.isPresent() && !its.equals(cluster)) {
        throw new SettingsException(
            ("The data in %s is of cluster %s, and that in %s of cluster %s,"
                    + " by their files meta.properties.")
                .formatted(each.getKey(), its.get(), first.orElseThrow(), cluster.get()));
      }
    }
  }

  private Optional<String> clusterOf(Path path) {
    return Optional.ofNullable(identities.get(path)).flatMap(DirectoryIdentity::clusterId);
  }

  /**
   * Finds a directory with partitions of a cluster whose ID the metadata directory lacks, which
   * means that the node has lost its metadata. Refuses to start if no other controller could supply
   * it.
   */
  private Optional<OrphanedPartitions> orphans() throws StartupException {
    if (!settings.cluster().hasQuorum() || clusterOf(metadata).isPresent()) {
      return Optional.empty();
    }
    Optional<OrphanedPartitions> orphans =
        contents.entrySet().stream()
            .filter(each -> !each.getValue().folders().isEmpty())
            .map(Map.Entry::getKey)
            .flatMap(path -> clusterOf(path).map(id -> new OrphanedPartitions(path, id)).stream())
            .findFirst();
    boolean isOnlyVoter =
        settings.cluster().bootstrapServers().isEmpty()
            && settings.cluster().voters().stream()
                .allMatch(each -> each.nodeId() == settings.nodeId());
    if (orphans.isPresent() && isOnlyVoter) {
      throw new StartupException(
          ("%s is empty, but %s has partitions of a cluster whose metadata was there, and no other"
                  + " controller has it: mount its disk, or restore it from a backup. Nothing was"
                  + " changed.")
              .formatted(metadata, orphans.get().directory()));
    }
    return orphans;
  }

  /**
   * Refuses to start if the node has partitions but its metadata is missing or in another
   * directory. The node would otherwise start with empty metadata and treat its partitions as
   * strays.
   */
  private void checkMetadataIsThere() throws StartupException {
    if (containsMetadata(metadata)) {
      return;
    }
    for (Path path : contents.keySet()) {
      if (containsMetadata(path)) {
        throw new StartupException(
            "The cluster's metadata is in %s, not in %s: set metadata.log.dir=%s."
                .formatted(path, metadata, path));
      }
    }
    boolean isAmongOthers = settings.cluster().hasQuorum();
    for (Map.Entry<Path, DirectoryContent> each : contents.entrySet()) {
      Path path = each.getKey();
      List<String> folders = each.getValue().folders();
      if (path.equals(metadata) && !folders.isEmpty()) {
        throw new StartupException(missingMetadataMessage(path, folders, isAmongOthers));
      }
      if (isAmongOthers || path.equals(metadata)) {
        continue;
      }
      if (!identities.containsKey(metadata) && identities.containsKey(path)) {
        throw new StartupException(
            "%s is empty, but %s has partitions of a cluster whose metadata was there: restore it"
                    .formatted(metadata, path)
                + " from a backup. If it is lost, see 'barnabas strays --help'.");
      }
      if (!folders.isEmpty()) {
        throw new StartupException(missingMetadataMessage(path, folders, false));
      }
    }
    if (isAmongOthers && clusterOf(metadata).isPresent()) {
      throw Quorums.lostQuorumFilesError(metadata, clusterOf(metadata).orElseThrow());
    }
  }

  private boolean containsMetadata(Path path) {
    return Optional.ofNullable(contents.get(path))
        .filter(DirectoryContent::hasMetadata)
        .isPresent();
  }

  private String logDirsAsArguments() {
    return settings.logDirs().stream().map(Path::toString).collect(Collectors.joining(" "));
  }

  private String missingMetadataMessage(Path path, List<String> folders, boolean isAmongOthers) {
    return ("%s has partitions (%s folders, %s the first), but the cluster's metadata is gone,"
            + " without which this node does not know them. Put %s back as it was last, %s."
            + " Nothing was changed.")
        .formatted(
            path,
            folders.size(),
            folders.getFirst(),
            metadata.resolve(isAmongOthers ? "raft" : "quorum"),
            isAmongOthers
                ? "or empty the whole data directory, so that the node joins as a new one and"
                    + " copies its partitions from the others"
                : "or from a backup. If it is lost, 'barnabas strays --execute %s' brings the"
                        .formatted(logDirsAsArguments())
                    + " partitions back without their topics' settings");
  }
}
