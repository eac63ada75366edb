package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.MissingDirectoryException;
import io.barnabas.log.OfflineDirectoryException;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.replica.link.DirectoryReporter;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps track of which data directory has each replica on this node. The disks are searched only
 * for the partitions of the first metadata image. All other calls use only memory, so that a hung
 * disk does not delay the replicas on other disks. Thread-safe.
 */
final class ReplicaLocations {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLocations.class);

  private final int nodeId;
  private final LogDirectories directories;
  private final DirectoryReporter reporter;
  private final MissingBackups missingBackups;
  private final Map<TopicIdPartition, LogDirectory> locations = new ConcurrentHashMap<>();

  /**
   * The partitions of the first image that were not found, and whose files may be in a data
   * directory that is offline.
   */
  private final Set<TopicIdPartition> missing = ConcurrentHashMap.newKeySet();

  ReplicaLocations(int nodeId, LogDirectories directories, DirectoryReporter reporter) {
    this.reporter = reporter;
    this.nodeId = nodeId;
    this.directories = directories;
    missingBackups = new MissingBackups(nodeId);
  }

  MissingBackups missingBackups() {
    return missingBackups;
  }

  /**
   * Records the data directory in which a replica was found at startup.
   *
   * @param known the ID of the replica's directory in the metadata, which may be outdated
   */
  void recordFound(TopicIdPartition id, LogDirectory directory, Uuid known) {
    LogDirectory expected = directories.byId().get(known);
    if (expected == null || expected == directory) {
      locations.put(id, directory);
    } else {
      recordMoved(id, directory);
    }
  }

  /**
   * Reports an open replica's data directory to the controller if the metadata names another one.
   * That happens if the replica was reassigned away and back: it has kept its files, but the
   * controller has chosen a directory again.
   */
  void reportIfElsewhere(TopicIdPartition id, PartitionImage known, LogDirectory directory) {
    Uuid said = known.directoryOf(nodeId);
    Uuid actual = directories.idOf(directory);
    if (!said.equals(actual) && !said.equals(PartitionImage.UNASSIGNED)) {
      reporter.reportDirectory(id, actual);
      recordFound(id, directory, said);
    }
  }

  /** Returns the data directory of a replica, if it has one. */
  Optional<LogDirectory> find(TopicIdPartition id) {
    return Optional.ofNullable(locations.get(id));
  }

  /** Records that a replica is in another data directory than the metadata names. */
  void recordMoved(TopicIdPartition id, LogDirectory directory) {
    // This comes first, so that the controller does not count the replica as lost if its old
    // directory fails.
    directories.moved(id, directory);
    locations.put(id, directory);
  }

  /**
   * Searches the disks for the replicas that are assigned to this node and have not been found yet.
   * Call it with the first image, before any replica is opened.
   */
  void searchDisks(ClusterImage first, boolean isRegistered) {
    if (directories.all().size() > 1) {
      directories.countPartitionsPerDirectory();
    }
    for (TopicImage topic : first.topics().values()) {
      for (int number : TopicChanges.changedPartitions(null, topic)) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
        if (TopicChanges.hasReplicaOn(nodeId, topic, number) && !locations.containsKey(id)) {
          searchDisks(id, first.partition(topic.id(), number).orElseThrow(), isRegistered);
        }
      }
    }
  }

  private void searchDisks(TopicIdPartition id, PartitionImage known, boolean isRegistered) {
    try {
      LogDirectory home =
          directories.locateOrPlaceLog(
              id, known.directoryOf(nodeId), mayCreateEmpty(known, isRegistered));
      home.recordExpectedLog(id);
      missingBackups.noteNotFound(id, home);
      locations.put(id, home);
    } catch (OfflineDirectoryException e) {
      if (!(e instanceof MissingDirectoryException)) {
        missing.add(id);
      }
    }
  }

  /**
   * Returns the data directory of a replica, and chooses one if it has none yet.
   *
   * @param isRegistered whether the image has the registration of the running process
   * @throws OfflineDirectoryException if the replica's files may be in a directory that is offline
   */
  LogDirectory findOrChooseDirectory(
      TopicIdPartition id, PartitionImage known, boolean isRegistered) {
    return locations.computeIfAbsent(
        id,
        _ ->
            directories.chooseDirectoryForNewLog(
                known.directoryOf(nodeId),
                mayCreateEmpty(known, isRegistered),
                missing.contains(id)));
  }

  /**
   * Removes a data directory's checkpoint entries of the replicas that have moved out of it, if the
   * image names their new directory or they are no longer on this node.
   */
  void forgetReportedMoves(LogDirectory source, ClusterImage image) {
    try {
      if (source.failure().isEmpty()) {
        source.forgetMovedLogs(id -> !isElsewhereThanInMetadata(id, image));
      }
    } catch (IOException e) {
      LOG.error("The checkpoints of replicas that have left {} stay", source.path(), e);
    }
  }

  private boolean isElsewhereThanInMetadata(TopicIdPartition id, ClusterImage image) {
    LogDirectory home = locations.get(id);
    return home != null
        && image
            .partition(id.topicId(), id.partition())
            .filter(known -> !known.directoryOf(nodeId).equals(directories.idOf(home)))
            .isPresent();
  }

  boolean isIn(TopicIdPartition id, DataDirectory directory) {
    return locations.get(id) == directory;
  }

  /** Forgets the data directory of a replica that was deleted or must be placed again. */
  void forgetReplica(TopicIdPartition id) {
    locations.remove(id);
    missing.remove(id);
    directories.forgetLocation(id);
  }

  boolean hasNoDirectory(TopicIdPartition id) {
    return !locations.containsKey(id);
  }

  /**
   * Whether the replica may be created empty if its files are not found. That is safe if the
   * partition is new, if no election relies on this replica, or if an operator has accepted its
   * loss. If its directory is gone, the metadata must already reflect that, because after the next
   * restart the empty log would be mistaken for the lost one.
   */
  private boolean mayCreateEmpty(PartitionImage known, boolean isRegistered) {
    boolean isReliedOn =
        known.isInIsrOrElr(nodeId) && known.healthOf(nodeId) != ReplicaHealth.LOSS_ACCEPTED;
    return directories.isDirectoryGone(known.directoryOf(nodeId))
        ? isRegistered && !isReliedOn
        : known.partitionEpoch() == 0 || !isReliedOn;
  }
}
