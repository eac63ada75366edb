package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a loss for each partition that is empty after a restore, because the backups of its
 * brokers lack it. Nodes are copied one after the other, so a partition can move from a node that
 * is not copied yet to one that is. The replica with the newest records leads after a restore, so
 * no replica has any if one without a folder is elected. Thread-safe.
 */
final class MissingBackups {
  private static final Logger LOG = LoggerFactory.getLogger(MissingBackups.class);
  private static final String REASON =
      "It is empty after the restore, because it was moved or created after its brokers' backups."
          + " The backup of a former broker may have its records: see"
          + " docs/reference/restore-rules.md.";

  private final int nodeId;

  /** The replicas that a restored directory lacks, until their partitions have a leader. */
  private final Map<TopicIdPartition, LogDirectory> undecided = new ConcurrentHashMap<>();

  MissingBackups(int nodeId) {
    this.nodeId = nodeId;
  }

  /** Notes that no folder of a replica was found at startup, and where it will be created. */
  void noteNotFound(TopicIdPartition id, LogDirectory directory) {
    if (directory.isRestoredCopy()) {
      undecided.put(id, directory);
    }
  }

  /**
   * Reports those replicas of a data directory that have been elected. Only that directory's worker
   * may call it. A report that cannot be written is repeated with the next image.
   *
   * @param image has the registration of the running process, so its leaders are not the backup's
   */
  void reportElected(LogDirectory directory, ClusterImage image) {
    undecided
        .entrySet()
        .removeIf(each -> each.getValue() == directory && decide(each.getKey(), directory, image));
  }

  private boolean decide(TopicIdPartition id, LogDirectory directory, ClusterImage image) {
    Optional<Integer> leader =
        image.partition(id.topicId(), id.partition()).map(PartitionImage::leader);
    if (!leader.equals(Optional.of(nodeId))) {
      return !leader.equals(Optional.of(PartitionImage.NO_LEADER));
    }
    LOG.error("{} may have lost acknowledged records. {}", id.topicPartition(), REASON);
    try {
      directory.reportLoss(id, REASON);
      return true;
    } catch (IOException e) {
      LOG.error("The loss in {} cannot be recorded in {}", id, directory.path(), e);
      return false;
    }
  }
}
