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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * The data directory of each replica on this node. The disks are searched only for the partitions
 * of the first image. All other calls go by memory, so that a hung disk does not delay the replicas
 * on others. Thread-safe.
 */
final class ReplicaLocations {
  private final int nodeId;
  private final LogDirectories directories;
  private final DirectoryReporter reporter;
  private final Map<TopicIdPartition, LogDirectory> locations = new ConcurrentHashMap<>();

  /** Partitions of the first image whose files may be in a directory that cannot be used. */
  private final Set<TopicIdPartition> missing = ConcurrentHashMap.newKeySet();

  ReplicaLocations(int nodeId, LogDirectories directories, DirectoryReporter reporter) {
    this.reporter = reporter;
    this.nodeId = nodeId;
    this.directories = directories;
  }

  /**
   * Notes a replica that a start found.
   *
   * @param known its directory in the cluster metadata, which may be outdated
   */
  void found(TopicIdPartition id, LogDirectory directory, Uuid known) {
    LogDirectory expected = directories.byId().get(known);
    if (expected == null || expected == directory) {
      locations.put(id, directory);
    } else {
      moved(id, directory);
    }
  }

  /**
   * Reports the directory of an open replica if the metadata has another one. A replica that was
   * moved away and back has kept its files, but the controller has reset its directory.
   */
  void reportIfElsewhere(TopicIdPartition id, PartitionImage known, LogDirectory directory) {
    Uuid said = known.directoryOf(nodeId);
    Uuid actual = directories.idOf(directory);
    if (!said.equals(actual) && !said.equals(PartitionImage.UNASSIGNED)) {
      reporter.isIn(id, actual);
      found(id, directory, said);
    }
  }

  /** The directory of a replica, if it has one. */
  Optional<LogDirectory> find(TopicIdPartition id) {
    return Optional.ofNullable(locations.get(id));
  }

  /** Notes a replica that is in another directory than the cluster metadata says. */
  void moved(TopicIdPartition id, LogDirectory directory) {
    // Comes first, so that the cluster does not take the replica for one in a failed directory.
    directories.moved(id, directory);
    locations.put(id, directory);
  }

  /**
   * Searches the disks for the replicas that should be on this node and were not found yet. Must be
   * called for the first image, before any replica is opened.
   */
  void search(ClusterImage first, boolean isMember) {
    if (directories.all().size() > 1) {
      directories.count();
    }
    for (TopicImage topic : first.topics().values()) {
      for (int number : TopicChanges.partitions(null, topic)) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
        if (TopicChanges.isOn(nodeId, topic, number) && !locations.containsKey(id)) {
          search(id, first.partition(topic.id(), number).orElseThrow(), isMember);
        }
      }
    }
  }

  private void search(TopicIdPartition id, PartitionImage known, boolean isMember) {
    try {
      LogDirectory home =
          directories.home(id, known.directoryOf(nodeId), mayBeNew(known, isMember));
      home.expect(id);
      locations.put(id, home);
    } catch (OfflineDirectoryException e) {
      if (!(e instanceof MissingDirectoryException)) {
        missing.add(id);
      }
    }
  }

  /**
   * The directory of a replica, chosen now if it has none.
   *
   * @param isMember whether the image has the registration of this start of the node
   * @throws OfflineDirectoryException if the replica may be in a directory that cannot be used
   */
  LogDirectory of(TopicIdPartition id, PartitionImage known, boolean isMember) {
    return locations.computeIfAbsent(
        id,
        _ ->
            directories.place(
                known.directoryOf(nodeId), mayBeNew(known, isMember), missing.contains(id)));
  }

  boolean isIn(TopicIdPartition id, DataDirectory directory) {
    return locations.get(id) == directory;
  }

  /** Forgets a replica that has left its directory, or has none. */
  void left(TopicIdPartition id) {
    locations.remove(id);
    missing.remove(id);
    directories.left(id);
  }

  boolean isNowhere(TopicIdPartition id) {
    return !locations.containsKey(id);
  }

  /**
   * Whether the replica may begin without files: the partition is new, no other node relies on this
   * replica, or an operator has accepted its loss. If its directory is gone, the metadata must
   * already have been changed because of that. Otherwise the next restart would mistake the empty
   * log for the lost one.
   */
  private boolean mayBeNew(PartitionImage known, boolean isMember) {
    boolean isReliedOn =
        known.isReliedOn(nodeId) && known.healthOf(nodeId) != ReplicaHealth.LOSS_ACCEPTED;
    return directories.isGone(known.directoryOf(nodeId))
        ? isMember && !isReliedOn
        : known.partitionEpoch() == 0 || !isReliedOn;
  }
}
