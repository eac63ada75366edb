package io.barnabas.admin.balance;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The requests that are needed to move partitions. Each method waits for the response. */
interface ReassignmentClient {
  long PAUSE_MS = 250;

  /** A partition as one broker's metadata shows it, which may lag behind the controller's. */
  record Assignment(Set<Integer> replicas, Set<Integer> isr, boolean hasLeader) {}

  /**
   * Returns the replicas, ISR and leader state of the partitions. Partitions that are not in the
   * responding broker's metadata are left out.
   */
  Map<TopicPartition, Assignment> assignments(Set<TopicPartition> of);

  void move(Map<TopicPartition, List<Integer>> targets);

  /** The moves of these partitions that are still under way. */
  Map<TopicPartition, PartitionReassignment> ongoingReassignments(Set<TopicPartition> of);

  /** Elects the preferred leaders. Returns the reason for each partition whose election failed. */
  Map<TopicPartition, Throwable> electPreferred(Set<TopicPartition> of);

  /**
   * Returns the IDs of the unfenced brokers. A request for a fenced broker's settings or sizes
   * would block until it times out.
   */
  List<Integer> unfencedBrokers();

  void alter(Map<ConfigResource, Collection<AlterConfigOp>> changes);

  /** The bytes of each partition on each node. Leaves out nodes that do not respond. */
  Map<Integer, Map<TopicPartition, Long>> sizes(Set<Integer> nodes);

  void sleepBetweenPolls();
}
