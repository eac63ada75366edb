package io.barnabas.server;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.StartupException;
import io.barnabas.control.identity.DirectoryFormat;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.identity.ForeignDirectoryException;
import io.barnabas.log.DirectoryInUseException;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the data directories of a starting node: locks them against other processes, and checks
 * that they belong to this node. If the metadata directory is new while others hold partitions,
 * those stay untouched until the node has reached their cluster. Not thread-safe.
 */
final class DataDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectories.class);

  private final World world;
  private final NodeSettings settings;
  private final Path metadata;
  private final Map<Path, LogDirectory> opened = new LinkedHashMap<>();
  private final Map<Path, DirectoryIdentity> identities = new LinkedHashMap<>();
  private final List<Path> missing = new ArrayList<>();
  private final OwnDirectories.Found found;
  private final Lifecycle lifecycle;
  private final boolean hasMetadataOnDisk;
  private final Consumer<String> onFatalFailure;

  /**
   * Locks and checks the directories. An unusable data directory is left out if others are usable.
   *
   * @param lifecycle closes the directories when the node stops
   * @param hasMetadataOnDisk whether the quorum stores its state in the metadata directory; false
   *     only in tests
   * @param onFatalFailure gets a sentence for the operator when the metadata directory or all data
   *     directories have failed
   * @throws StartupException if no directory is usable, or if one is in use or cannot belong to
   *     this node
   * @throws SettingsException if a directory belongs to another node or cluster
   */
  DataDirectories(
      World world,
      NodeSettings settings,
      Lifecycle lifecycle,
      boolean hasMetadataOnDisk,
      Consumer<String> onFatalFailure)
      throws SettingsException, StartupException {
    this.world = world;
    this.settings = settings;
    this.lifecycle = lifecycle;
    this.hasMetadataOnDisk = hasMetadataOnDisk;
    this.onFatalFailure = onFatalFailure;
    found = OwnDirectories.check(world.disk(), settings, hasMetadataOnDisk);
    metadata = settings.metadataLogDir();
    if (settings.logDirs().contains(metadata)) {
      open(metadata);
    } else {
      lifecycle.add("The directory of the metadata", lockDirectory(metadata));
    }
    identities.put(metadata, identify(metadata));
    if (found.orphans().isEmpty()) {
      openOthers();
    }
  }

  private void openOthers() throws SettingsException, StartupException {
    for (Path path : settings.logDirs()) {
      if (!path.equals(metadata) && open(path)) {
        identities.put(path, identify(path));
      }
    }
    if (opened.isEmpty()) {
      throw new StartupException("None of the data directories can be used.");
    }
    found.mountPoints().recordMountPoints(identities.keySet());
    List<LogDirectory> all = List.copyOf(opened.values());
    opened.forEach(
        (path, directory) -> directory.onFailure(cause -> onDirectoryFailure(path, cause, all)));
  }

  private void onDirectoryFailure(Path path, IOException cause, List<LogDirectory> all) {
    String sentence =
        "The data directory %s has failed: %s".formatted(path, DiskErrors.reason(cause));
    if (path.equals(metadata) || all.stream().allMatch(each -> each.failure().isPresent())) {
      onFatalFailure.accept(sentence);
    } else {
      LOG.error("{}. Its partitions are offline, the others are served", sentence);
    }
  }

  /**
   * Opens and locks a data directory. Returns false, after logging why, if the directory is
   * unusable and the node can run without it.
   */
  private boolean open(Path path) throws StartupException {
    try {
      IOException unreadable = found.unreadable().get(path);
      if (unreadable != null) {
        throw unreadable;
      }
      LogDirectory directory =
          LogDirectory.open(
              world, path, LogSettings.options(settings), new DirectoryFormat(world.disk(), path));
      opened.put(path, lifecycle.add("The data directory " + path, directory));
      return true;
    } catch (DirectoryInUseException _) {
      throw inUse(path);
    } catch (IOException e) {
      if (path.equals(metadata)) {
        throw unusable(path, e);
      }
      LOG.error(
          "The data directory {} cannot be used: {}. Its partitions are offline, the others are"
              + " served",
          path,
          DiskErrors.reason(e));
      missing.add(path);
      return false;
    }
  }

  private Closeable lockDirectory(Path path) throws StartupException {
    try {
      world.disk().createDirectories(path);
      return world.disk().tryLock(path.resolve(".lock")).orElseThrow(() -> inUse(path));
    } catch (IOException e) {
      throw unusable(path, e);
    }
  }

  static StartupException inUse(Path path) {
    return new StartupException(
        "The data directory %s is in use by another process.".formatted(path));
  }

  static StartupException unusable(Path path, IOException cause) {
    return new StartupException(
        "The data directory %s cannot be used: %s.".formatted(path, DiskErrors.reason(cause)),
        cause);
  }

  private DirectoryIdentity identify(Path path) throws SettingsException, StartupException {
    try {
      // Only the directory with the metadata may define the cluster id.
      return settings.cluster().hasQuorum() || !path.equals(metadata)
          ? DirectoryIdentity.establishMember(world, path, settings.nodeId(), settings.clusterId())
          : DirectoryIdentity.establish(world, path, settings.nodeId(), settings.clusterId());
    } catch (ForeignDirectoryException e) {
      throw new SettingsException(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw unusable(path, e);
    }
  }

  DirectoryIdentity metadata() {
    return Objects.requireNonNull(identities.get(metadata), "the first that is identified");
  }

  /** The partitions whose metadata the node must get from other nodes, if there are any. */
  Optional<OrphanedPartitions> orphans() {
    return found.orphans();
  }

  /**
   * Opens the directories that were left untouched until the cluster was known, and writes the
   * cluster ID into each directory that lacks it.
   *
   * @throws SettingsException if a directory belongs to another cluster
   */
  void assignToCluster(String cluster) throws IOException, SettingsException, StartupException {
    if (found.orphans().isPresent()) {
      openOthers();
    }
    for (Map.Entry<Path, DirectoryIdentity> each : identities.entrySet()) {
      try {
        each.setValue(each.getValue().joinCluster(world.disk(), each.getKey(), cluster));
      } catch (ForeignDirectoryException e) {
        throw new SettingsException(String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * Returns the usable directories of log.dirs, in their configured order. Must be called after
   * {@link #assignToCluster}.
   */
  LogDirectories logs() {
    Map<Uuid, LogDirectory> byId = new LinkedHashMap<>();
    for (Path path : settings.logDirs()) {
      LogDirectory directory = opened.get(path);
      if (directory != null) {
        byId.put(Objects.requireNonNull(identities.get(path), "all are").directoryId(), directory);
      }
    }
    return new LogDirectories(byId, missing);
  }

  /**
   * Refuses to start in a cluster that has the right ID but knows neither this broker nor its
   * topics. That happens if all dedicated controllers restart on empty directories with {@code
   * cluster.id} set, and the broker would then set all its partitions aside. On a standalone node,
   * checks for corrupt directory IDs instead.
   *
   * @param image contains everything that the cluster committed before this startup
   */
  void checkAgainst(ClusterImage image) throws IOException, StartupException {
    if (!settings.cluster().hasQuorum()) {
      refuseMisspeltIds(image);
    }
    if (!hasMetadataOnDisk
        || !settings.cluster().hasQuorum()
        || image.broker(settings.nodeId()).isPresent()) {
      return;
    }
    List<StoredPartition> stored = new ArrayList<>();
    for (LogDirectory directory : logs().all()) {
      stored.addAll(directory.storedPartitions());
    }
    if (!stored.isEmpty()
        && stored.stream().allMatch(each -> image.topicById(each.id().topicId()).isEmpty())) {
      throw new StartupException(
          ("This node has partitions (%s folders, %s the first), but the cluster knows neither this"
                  + " broker nor any of its topics. If the controllers have started on empty"
                  + " directories, stop them, put their metadata back, and empty the directories"
                  + " with the new metadata. If the partitions are no longer needed, empty this"
                  + " node's data directories.")
              .formatted(stored.size(), stored.getFirst().folder()));
    }
  }

  /**
   * Refuses to start if a directory's ID differs from a registered one in a single character. The
   * directory would otherwise count as new, and its partitions as lost.
   */
  private void refuseMisspeltIds(ClusterImage image) throws StartupException {
    List<Uuid> known =
        image.broker(settings.nodeId()).map(BrokerImage::directories).orElse(List.of());
    for (Map.Entry<Path, DirectoryIdentity> each : identities.entrySet()) {
      Uuid id = each.getValue().directoryId();
      Optional<Uuid> right =
          known.stream()
              .filter(other -> differInOneLetter(id.toString(), other.toString()))
              .findFirst();
      if (right.isPresent() && !known.contains(id)) {
        throw new StartupException(
            "%s is corrupt: its directory.id is %s, but was %s. Correct it."
                .formatted(each.getKey().resolve("meta.properties"), id, right.get()));
      }
    }
  }

  /**
   * Returns whether two IDs differ in exactly one character. IDs are random, so that indicates
   * corruption rather than another directory.
   */
  private static boolean differInOneLetter(String one, String other) {
    return IntStream.range(0, one.length()).filter(i -> one.charAt(i) != other.charAt(i)).count()
        == 1;
  }

  /** Logs for each data directory whether it is new, was shut down cleanly, or needs recovery. */
  void logShutdownStates() {
    opened.forEach((path, directory) ->
        LOG.info(
            "The data directory {} {}",
            path.toAbsolutePath().normalize(),
            !found.usedBefore().contains(path)
                ? "is new"
                : directory.wasCleanlyClosed()
                    ? "was closed cleanly"
                    : "was not closed cleanly, so its partitions are checked"));
  }
}
