package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the stray folders of one data directory once the metadata proves that they are not
 * needed: their topic was deleted, or the replica has moved and all current replicas are in sync.
 *
 * <p>Whether a stray may ever be deleted is decided when it is set aside, and is stored in the
 * folder's name. After a later restart the node could not tell that the directory was once restored
 * from a copy. Only one thread at a time may use this.
 */
final class ObsoleteStrays {
  private static final Logger LOG = LoggerFactory.getLogger(ObsoleteStrays.class);

  private record Stray(StoredPartition stored, int lastLeaderEpoch) {}

  private final LogDirectory directory;
  private final StrayFolders folders;
  private final List<Stray> waiting = new ArrayList<>();

  ObsoleteStrays(LogDirectory directory) {
    this.directory = directory;
    folders = directory.strayFolders();
  }

  /**
   * Whether a folder that is about to be set aside as a stray may be deleted automatically later.
   */
  boolean isObsolete(StoredPartition stored, ClusterImage image) throws IOException {
    // Only a broker in a cluster can miss a change of the metadata. A standalone node's strays come
    // from an older copy of the metadata.
    boolean isOfBroker = directory.lastUsedBrokerEpoch() > 0;
    return isOfBroker
        && !directory.isRestoredCopy()
        && (isOfDeletedTopic(stored.id(), image)
            || hasOnlyCleanElectionsSince(
                new Stray(stored, folders.lastLeaderEpoch(stored)), image));
  }

  /**
   * Finds the strays that were marked as deletable, also before earlier restarts. In a directory
   * that was restored from a copy, it marks them to be kept instead.
   */
  void findDeletableStrays() throws IOException {
    waiting.clear();
    for (StoredPartition stored : folders.listObsoleteStrays()) {
      if (directory.isRestoredCopy()) {
        folders.keepAsRestored(stored);
      } else {
        waiting.add(new Stray(stored, folders.lastLeaderEpoch(stored)));
      }
    }
  }

  /**
   * Deletes the strays that the image proves to be unneeded. Returns false if a deletion has
   * failed.
   */
  boolean deleteUnneeded(ClusterImage image, TaskStatus status) {
    boolean isDone = true;
    for (Stray stray : List.copyOf(waiting)) {
      TopicIdPartition id = stray.stored().id();
      if (directory.failure().isEmpty()) {
        if (isOfDeletedTopic(id, image)) {
          isDone &= delete(stray, "its topic was deleted", status);
        } else if (hasOnlyCleanElectionsSince(stray, image) && isFullyReplicated(id, image)) {
          isDone &= delete(stray, "the replica has moved, and all replicas are in sync", status);
        }
      }
    }
    return isDone;
  }

  private boolean delete(Stray stray, String reason, TaskStatus status) {
    String folder = stray.stored().folder().toString();
    try {
      directory.deleteStray(stray.stored());
    } catch (IOException e) {
      status.failed(folder, e.toString());
      return false;
    }
    LOG.info("{} is deleted: {}", folder, reason);
    status.succeeded(folder);
    waiting.remove(stray);
    return true;
  }

  private static boolean isOfDeletedTopic(TopicIdPartition id, ClusterImage image) {
    return image.deletedTopics().contains(id.topicId()) && image.topicById(id.topicId()).isEmpty();
  }

  /**
   * Whether the partition has had only clean elections since the stray's last record, so that its
   * current replicas have all of the stray's committed records. It is false for a partition with
   * one replica, whose leader epoch proves nothing because a restore does not raise it.
   */
  private static boolean hasOnlyCleanElectionsSince(Stray stray, ClusterImage image) {
    TopicIdPartition id = stray.stored().id();
    PartitionImage partition = image.partition(id.topicId(), id.partition()).orElse(null);
    if (partition == null
        || partition.replicas().size() == 1
        || partition.trust().mayHaveOlderFiles()
        || mayHideUncleanElection(id, image)) {
      return false;
    }
    // A mirror's records have the source's leader epochs, which belong to an earlier era.
    int since = Math.max(stray.lastLeaderEpoch(), LeaderEpoch.firstOfEra(partition.leaderEpoch()));
    return partition.isCertainlyCleanSince(since);
  }

  /**
   * Whether the partition may have had an unclean election that the metadata does not show. Below
   * feature level 4 automatic ones are not recorded, and a topic that allows them may have had one
   * before that level was finalized.
   */
  private static boolean mayHideUncleanElection(TopicIdPartition id, ClusterImage image) {
    return !ReleaseLevels.hasReplicaHealth(image)
        || new Elections(image).rules(image.topicById(id.topicId()).orElseThrow()).unclean();
  }

  private static boolean isFullyReplicated(TopicIdPartition id, ClusterImage image) {
    return image
        .partition(id.topicId(), id.partition())
        .filter(partition -> partition.leader() != PartitionImage.NO_LEADER)
        .filter(partition -> partition.isr().containsAll(partition.replicas()))
        .isPresent();
  }
}
