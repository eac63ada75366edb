package io.barnabas.metadata.topic;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.partition.Elections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/** Validates the replica assignments that a client specifies explicitly. */
public final class ManualAssignment {
  private ManualAssignment() {}

  /**
   * Validates the brokers that a client has assigned to one partition: they must be registered,
   * distinct and able to take a replica.
   *
   * @param present the brokers that already have replicas of the partition
   * @param expectedReplicas the number of replicas of the topic's other partitions; -1 if any
   *     number is allowed
   * @throws InvalidReplicaAssignmentException with a message for the client
   */
  public static void check(
      ClusterImage image, List<Integer> brokers, List<Integer> present, int expectedReplicas) {
    if (brokers.isEmpty()) {
      throw new InvalidReplicaAssignmentException(
          "The manual partition assignment includes an empty replica list.");
    }
    Set<Integer> seen = new HashSet<>();
    for (int broker : brokers.stream().sorted().toList()) {
      MetadataRecord.BrokerImage known = image.brokers().get(broker);
      if (known == null) {
        throw new InvalidReplicaAssignmentException(
            "The manual partition assignment includes broker %s, but no such broker is registered."
                .formatted(broker));
      }
      if (!known.hasUncordonedDirectory() && !present.contains(broker)) {
        throw new InvalidReplicaAssignmentException(
            ("The manual partition assignment includes broker %s, but all its log directories are"
                    + " cordoned.")
                .formatted(broker));
      }
      if (!seen.add(broker)) {
        throw new InvalidReplicaAssignmentException(
            "The manual partition assignment includes the broker %s more than once."
                .formatted(broker));
      }
    }
    if (expectedReplicas >= 0 && brokers.size() != expectedReplicas) {
      throw new InvalidReplicaAssignmentException(
          ("The manual partition assignment includes a partition with %s replica(s), but this is"
                  + " not consistent with previous partitions, which have %s replica(s).")
              .formatted(brokers.size(), expectedReplicas));
    }
  }

  /**
   * Returns the records that pin a range of a topic's partitions, so that the balancer does not
   * move them; none if the cluster has no balancer.
   */
  static List<MetadataRecord> pinRecords(ClusterImage image, Uuid topicId, int first, int count) {
    return IntStream.range(first, first + count)
        .filter(_ -> ReleaseLevels.hasBalancer(image))
        .mapToObj(
            number -> new BalancerChange.Pinned(new PartitionId(topicId, number), true).record())
        .toList();
  }

  /**
   * Returns the initial state of a new partition on these brokers. It has no records, so all active
   * brokers are in sync, and normally the first of them leads.
   *
   * @throws InvalidReplicaAssignmentException if none of the brokers is active
   */
  static PartitionImage newPartition(Elections elections, int number, List<Integer> brokers) {
    return elections
        .newPartition(brokers)
        .orElseThrow(() ->
            new InvalidReplicaAssignmentException(
                ("All brokers specified in the manual partition assignment for partition %s"
                        + " are fenced or in controlled shutdown.")
                    .formatted(number)));
  }
}
