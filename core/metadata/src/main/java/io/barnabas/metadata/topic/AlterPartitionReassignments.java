package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves partitions to other brokers, or cancels moves. Each partition is decided separately. A
 * moving partition has both its old and its new replicas, until the new ones are all in sync.
 *
 * @param allowReplicationFactorChange whether a partition may get more or fewer replicas than it
 *     has
 */
public record AlterPartitionReassignments(
    List<Target> targets, boolean allowReplicationFactorChange)
    implements Command<List<AlterPartitionReassignments.Result>> {
  public AlterPartitionReassignments {
    targets = List.copyOf(targets);
  }

  /**
   * Starts or cancels the reassignments, and responds with one result for each target, in the same
   * order.
   */
  @Override
  public Decision<List<Result>> decide(ClusterImage image, long nowMs) {
    return new ReassignmentAlteration(image, this).decide();
  }

  /**
   * The requested replicas of one partition.
   *
   * @param replicas the target brokers, the preferred leader first. Empty stands for the protocol's
   *     null, which cancels the reassignment
   */
  public record Target(TopicPartition partition, Optional<List<Integer>> replicas) {}

  /**
   * The result of starting or cancelling one partition's reassignment.
   *
   * @param message why it was refused; empty on success
   */
  public record Result(TopicPartition partition, Errors error, Optional<String> message) {}
}
