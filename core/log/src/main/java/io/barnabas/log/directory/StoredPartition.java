package io.barnabas.log.directory;

import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * A partition whose folder was found on disk.
 *
 * @param id the topic name and partition from the folder's name, and the topic ID from its {@code
 *     partition.metadata}
 */
public record StoredPartition(TopicIdPartition id, Path folder) {
  /**
   * Returns whether the folder's topic ID differs from the given ID in exactly one character, as
   * after a flipped bit in {@code partition.metadata}. IDs are random, so those of two topics
   * differ in more.
   */
  public boolean topicIdDiffersInOneCharacter(Uuid topicId) {
    return PartitionFolders.differsInOneCharacter(id.topicId(), topicId);
  }
}
