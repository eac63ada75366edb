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

/** Checks the places of replicas that a client asks for. */
public final class ManualAssignment {
  private ManualAssignment() {}

  /**
   * Checks the brokers of one partition.
   *
   * @param present the brokers that have replicas of it already
   * @param expectedReplicas how many the topic's other partitions have; -1 if this is the first
   * @throws InvalidReplicaAssignmentException with a sentence for the client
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
      if (!known.hasOpenDirectory() && !present.contains(broker)) {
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

  /** The records that keep the balancer away from a topic's partitions in a range. */
  static List<MetadataRecord> pins(ClusterImage image, Uuid topicId, int first, int count) {
    return IntStream.range(first, first + count)
        .filter(_ -> ReleaseLevels.hasBalancer(image))
        .mapToObj(
            number -> new BalancerChange.Pinned(new PartitionId(topicId, number), true).record())
        .toList();
  }

  /**
   * A new partition on these brokers. It is empty, so all active brokers are in sync. The first of
   * these leads.
   *
   * @throws InvalidReplicaAssignmentException if none is active, with a sentence for the client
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
