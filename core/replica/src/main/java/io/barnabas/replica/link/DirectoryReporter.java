package io.barnabas.replica.link;

import io.barnabas.metadata.recovery.ReplicaVersion;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Reports to the controller which data directory has each of this broker's replicas, and which
 * replicas are corrupt. A newer report about a replica replaces an older one, and none is sent if
 * the metadata already agrees. Implementations are thread-safe and must not block.
 */
public interface DirectoryReporter {
  /** Reports that a replica is corrupt, so that no election relies on it. */
  void reportCorrupt(TopicIdPartition id);

  /**
   * Reports that a replica is intact and is in the given data directory. Its log may still be
   * empty.
   */
  void reportDirectory(TopicIdPartition id, Uuid directory);

  /**
   * Reports that a replica that the metadata lists as damaged has been repaired in the given data
   * directory. The report is dropped if the controller has changed the replica's health since the
   * given version.
   */
  default void reportRepaired(TopicIdPartition id, Uuid directory, ReplicaVersion version) {
    reportDirectory(id, directory);
  }

  /** Returns a reporter that discards all reports, for a node without a controller. */
  static DirectoryReporter none() {
    return new DirectoryReporter() {
      @Override
      public void reportCorrupt(TopicIdPartition id) {}

      @Override
      public void reportDirectory(TopicIdPartition id, Uuid directory) {}
    };
  }
}
