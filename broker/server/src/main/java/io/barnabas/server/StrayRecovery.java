package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.StoredMetadata;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.identity.NewIds;
import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.DirectoryStamp;
import io.barnabas.log.directory.SeenMetadata;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.quorum.StoredCopy;
import io.barnabas.quorum.StoredEntries;
import io.barnabas.quorum.ratis.RatisQuorum;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers partitions whose folders a stopped node has, but which its metadata does not know. The
 * first release renamed such folders as strays in three cases: {@code quorum/} was missing at
 * startup; its files were not found because their names had the digits of another locale; or the
 * directories belonged to an Apache Kafka broker.
 *
 * <p>A member of a cluster gets back only the replicas that its metadata assigns to it, because
 * only the running cluster may change that metadata. Holds the locks on the data directories until
 * it is closed. Not thread-safe.
 */
public final class StrayRecovery implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StrayRecovery.class);
  private static final String METADATA = "quorum";
  private static final String METADATA_OF_SEVERAL = "raft";

  /**
   * The files that a node writes into a data directory, some of them over Kafka's own. They are
   * deleted when the directory is returned to Kafka.
   */
  private static final List<String> FILES =
      List.of(
          ".kafka_cleanshutdown",
          "reserve",
          SeenMetadata.FILE,
          "unforced-topics",
          "write-ahead-checkpoint",
          "recovery-point-offset-checkpoint",
          "log-start-offset-checkpoint",
          "log-start-offset-checkpoint.copy",
          "replication-offset-checkpoint",
          "cleaner-offset-checkpoint");

  public enum Outcome {
    /** The partition is served again as before. */
    COMES_BACK,
    /** The partition is served again. The topic's settings are lost, so it keeps all records. */
    WITHOUT_SETTINGS,
    /** The folder stays as it is, because another topic has the name. */
    NAME_IS_TAKEN,
    /** The folders stay as they are, because several of them have records of the partition. */
    IS_THERE_TWICE,
    /** The folder stays as it is, because the cluster has no such replica on this node. */
    IS_NO_REPLICA,
    /**
     * The folder stays as it is, because other replicas have continued the partition and this node
     * would truncate the folder's records.
     */
    HAS_GONE_ON,
    /** The folder stays as it is, because its topic has records in Kafka's format v0 or v1. */
    HAS_OLD_FORMAT
  }

  /** The partitions of a topic with the same outcome. */
  public record Part(String topic, Outcome outcome) {}

  /** One readable version of a standalone node's metadata, with the image that it yields. */
  private record Copy(Optional<StoredCopy> stored, ClusterImage image) {
    long known(List<StrayPlan.Folder> folders) {
      return folders.stream()
          .filter(folder -> image.topicById(folder.partition().id().topicId()).isPresent())
          .count();
    }
  }

  private final World world;
  private final Disk disk;
  private final List<Path> directories;
  private final List<Closeable> held;
  private final DirectoryIdentity node;
  private final Path metadata;
  private final List<StoredCopy> copies;
  private final Copy best;
  private final boolean isKafkas;
  private final StrayPlan plan;

  private StrayRecovery(World world, List<Path> directories, List<Closeable> held)
      throws IOException, StartupException {
    this.world = world;
    this.directories = List.copyOf(directories);
    this.held = held;
    disk = world.disk();
    node = identity(directories);
    List<StrayPlan.Folder> folders = new ArrayList<>();
    boolean hasKafkas = false;
    for (Path directory : directories) {
      StoredCopy.finishInterruptedInstall(disk, directory.resolve(METADATA));
      hasKafkas |= DirectoryIdentity.isWrittenByKafka(disk, directory);
      StrayFolders in = new StrayFolders(disk, directory);
      for (StoredPartition partition : in.listRegularFolders()) {
        folders.add(StrayPlan.Folder.of(in, partition, false));
      }
      for (StoredPartition partition : in.listStrays()) {
        folders.add(StrayPlan.Folder.of(in, partition, true));
      }
    }
    isKafkas =
        hasKafkas
            || folders.stream()
                .anyMatch(each -> each.partition().id().topicId().equals(Uuid.METADATA_TOPIC_ID));
    metadata = findStandaloneMetadata().orElse(directories.getFirst().resolve(METADATA));
    Optional<ClusterImage> cluster = imageOfCluster();
    copies = cluster.isPresent() ? List.of() : StoredCopy.find(disk, metadata);
    best = best(folders);
    if (cluster.isPresent()) {
      plan = StrayPlan.forMember(cluster.get(), node.nodeId(), folders);
    } else {
      plan = isKafkas ? planForKafka(folders) : StrayPlan.forNode(best.image(), folders);
    }
  }

  private Optional<Path> findStandaloneMetadata() throws IOException {
    for (Path directory : directories) {
      if (disk.isDirectory(directory.resolve(METADATA))) {
        return Optional.of(directory.resolve(METADATA));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the last metadata image of a node that is a member of a cluster, or empty for a
   * standalone node.
   */
  private Optional<ClusterImage> imageOfCluster() throws IOException, StartupException {
    for (Path directory : directories) {
      Path raft = directory.resolve(METADATA_OF_SEVERAL);
      if (RatisQuorum.hasClusterFile(raft)) {
        Optional<StoredEntries> stored = RatisQuorum.readStoredEntries(raft);
        if (stored.isEmpty() || node.clusterId().isEmpty() || isKafkas) {
          throw new StartupException(
              "%s has no metadata that knows its partitions: put the right %s in its place first."
                  .formatted(raft, METADATA_OF_SEVERAL));
        }
        return Optional.of(StoredMetadata.read(world, node.clusterId().get(), stored.get()));
      }
    }
    boolean isStandalone = findStandaloneMetadata().isPresent();
    for (Path directory : directories) {
      if (!isStandalone
          && (disk.exists(directory.resolve(METADATA_OF_SEVERAL))
              || new StrayFolders(disk, directory).wasUsedByCluster())) {
        throw new StartupException(
            ("%s is of a cluster of several nodes, whose metadata is in none of these directories:"
                    + " name the node's metadata.log.dir, too, with its %s in place.")
                .formatted(directory, METADATA_OF_SEVERAL));
      }
    }
    return Optional.empty();
  }

  /**
   * Reads the data directories of a stopped node. Changes nothing.
   *
   * @throws StartupException if no partition can be restored there; the message is a sentence for
   *     the operator
   */
  public static StrayRecovery open(World world, List<Path> directories) throws StartupException {
    List<Closeable> held = new ArrayList<>();
    try {
      for (Path directory : directories) {
        lockDirectory(world.disk(), directory, held);
      }
      return new StrayRecovery(world, directories, held);
    } catch (IOException e) {
      release(held);
      throw new StartupException(StartupException.sentence(e), e);
    } catch (StartupException e) {
      release(held);
      throw e;
    }
  }

  private static void lockDirectory(Disk disk, Path directory, List<Closeable> held)
      throws IOException, StartupException {
    if (!DirectoryIdentity.existsIn(disk, directory)) {
      throw new StartupException("There is no data of a node in %s.".formatted(directory));
    }
    // Every node creates the lock file at startup, so no node can be running if it is absent.
    Path lock = directory.resolve(".lock");
    if (disk.exists(lock)) {
      held.add(disk.tryLock(lock).orElseThrow(() -> DataDirectories.inUse(directory)));
    }
  }

  private DirectoryIdentity identity(List<Path> all) throws IOException, StartupException {
    DirectoryIdentity first = DirectoryIdentity.read(disk, all.getFirst()).orElseThrow();
    for (Path directory : all) {
      DirectoryIdentity other = DirectoryIdentity.read(disk, directory).orElseThrow();
      if (other.nodeId() != first.nodeId() || !other.clusterId().equals(first.clusterId())) {
        throw new StartupException(
            "%s and %s are of different nodes.".formatted(all.getFirst(), directory));
      }
    }
    return first;
  }

  /**
   * Chooses the copy of the metadata that knows the topics of the most folders. In a tie, chooses
   * the one that the node would use at startup.
   */
  private Copy best(List<StrayPlan.Folder> folders) throws IOException {
    String clusterId = node.clusterId().orElse("");
    Copy found = new Copy(Optional.empty(), ClusterImage.empty(clusterId));
    for (StoredCopy stored : copies) {
      Copy copy = new Copy(Optional.of(stored), StoredMetadata.read(world, clusterId, stored));
      if (found.stored().isEmpty() || copy.known(folders) >= found.known(folders)) {
        found = copy;
      }
    }
    return found;
  }

  private StrayPlan planForKafka(List<StrayPlan.Folder> folders) throws StartupException {
    if (copies.isEmpty()) {
      return StrayPlan.forKafka(best.image(), List.of());
    }
    List<String> written =
        folders.stream()
            .filter(StrayPlan.Folder::hasRecords)
            .flatMap(folder -> best.image().topicById(folder.partition().id().topicId()).stream())
            .map(TopicImage::name)
            .filter(topic -> !TopicImage.isInternal(topic))
            .distinct()
            .sorted()
            .toList();
    if (!written.isEmpty()) {
      throw new StartupException(
          ("These directories are Apache Kafka's, but since a Barnabas node was started there it"
                  + " has got records for %s. Start it once more, copy what you need of them,"
                  + " delete these topics, stop it, and run this again.")
              .formatted(String.join(", ", written)));
    }
    return StrayPlan.forKafka(best.image(), folders);
  }

  /**
   * Returns whether the directories belong to an Apache Kafka broker, to which the recovery returns
   * them.
   */
  public boolean isKafkas() {
    return isKafkas;
  }

  /** Whether {@link #bringBack} would change nothing. */
  public boolean isDone() {
    return plan.toPutBack().isEmpty()
        && plan.topics().isEmpty()
        && copies.size() <= (isKafkas ? 0 : 1);
  }

  /** The number of partitions by topic and outcome, without those that stay unchanged. */
  public SortedMap<Part, Integer> parts() {
    return plan.parts();
  }

  /** Restores the partitions. May be repeated after a crash. */
  public void bringBack() throws StartupException {
    try {
      // The metadata is changed last, so that after a crash the recovery is still seen as
      // unfinished.
      for (StrayPlan.Folder each : plan.toPutBack()) {
        each.in().restoreStray(each.partition(), NewIds.generate(world.randomness()));
      }
      if (isKafkas) {
        leaveToKafka();
        return;
      }
      if (copies.size() > 1) {
        best.stored().orElseThrow().installAsCurrentMetadata(disk, metadata);
      }
      if (!plan.topics().isEmpty()) {
        StoredMetadata.addRecoveredTopics(world, node, metadata, plan.topics());
      }
    } catch (IOException e) {
      throw new StartupException(
          "The partitions could not be brought back: %s.".formatted(DiskErrors.reason(e)), e);
    }
  }

  /**
   * Deletes the files that Barnabas wrote into Kafka's directories. At its next startup, Kafka
   * checks all its logs and rewrites its checkpoints.
   */
  private void leaveToKafka() throws IOException {
    for (Path directory : directories) {
      for (String name : FILES) {
        disk.delete(directory.resolve(name));
      }
      for (Path name : disk.list(directory)) {
        if (DirectoryStamp.isStamp(name)) {
          disk.delete(directory.resolve(name));
        }
      }
      disk.fsyncDirectory(directory);
    }
    remove(metadata);
    disk.fsyncDirectory(metadata.resolveSibling(""));
  }

  private void remove(Path path) throws IOException {
    if (disk.isDirectory(path)) {
      for (Path name : disk.list(path)) {
        remove(path.resolve(name));
      }
    }
    disk.delete(path);
  }

  @Override
  public void close() {
    release(held);
  }

  private static void release(List<Closeable> held) {
    for (Closeable each : held) {
      try {
        each.close();
      } catch (IOException e) {
        LOG.warn("A data directory stays locked until this process ends: {}", e.getMessage());
      }
    }
  }
}
