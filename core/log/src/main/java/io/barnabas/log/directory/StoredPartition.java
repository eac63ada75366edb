package io.barnabas.log.directory;

import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * A partition found on disk.
 *
 * @param id from its folder's name and its partition.metadata
 */
public record StoredPartition(TopicIdPartition id, Path folder) {
  /**
   * Whether its topic's id differs from another in one letter, as after a flipped bit in
   * partition.metadata. Ids are random, so those of two topics differ in more.
   */
  public boolean misspells(Uuid topicId) {
    return PartitionFolders.isMisspelt(id.topicId(), topicId);
  }
}
