package io.barnabas.replica.link;

import io.barnabas.metadata.recovery.ReplicaVersion;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Reports the data directories of a broker's replicas, and corruption in them, to the cluster. The
 * newest report about a replica counts. It is sent unless the cluster metadata already agrees.
 * Thread-safe; must not block.
 */
public interface DirectoryReporter {
  /** Reports a corrupt replica, on which the cluster must not rely. */
  void corrupt(TopicIdPartition id);

  /** Reports that a replica is intact in this directory. It may still be empty. */
  void isIn(TopicIdPartition id, Uuid directory);

  /**
   * The same for a replica that the metadata has as damaged. The report is dropped if the
   * controller has changed the replica's health since the version.
   */
  default void repaired(TopicIdPartition id, Uuid directory, ReplicaVersion version) {
    isIn(id, directory);
  }

  /** For a standalone node, which reports to no other one. */
  static DirectoryReporter none() {
    return new DirectoryReporter() {
      @Override
      public void corrupt(TopicIdPartition id) {}

      @Override
      public void isIn(TopicIdPartition id, Uuid directory) {}
    };
  }
}
