package io.barnabas.metadata.topic;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.partition.PartitionChange;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Result;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides one {@link AlterPartitionReassignments} command, which starts or cancels reassignments.
 * An instance is used only once.
 */
final class ReassignmentAlteration {
  private static final int MAX_CHANGES = TopicCreation.MAX_PARTITIONS_PER_REQUEST;

  private final AlterPartitionReassignments command;
  private final Elections elections;
  private final List<MetadataRecord> records = new ArrayList<>();

  /** The image with the records so far applied, because a request may name a partition twice. */
  private ClusterImage image;

  private int changes;

  ReassignmentAlteration(ClusterImage image, AlterPartitionReassignments command) {
    this.image = image;
    this.command = command;
    this.elections = new Elections(image);
  }

  Decision<List<Result>> decide() {
    return new Decision<>(records, command.targets().stream().map(this::result).toList());
  }

  private Result result(Target target) {
    try {
      change(target).ifPresent(this::addChange);
      if (ReleaseLevels.hasBalancer(image)) {
        cancelMoveAndPin(target);
      }
      return new Result(target.partition(), Errors.NONE, Optional.empty());
    } catch (ApiException e) {
      return new Result(
          target.partition(),
          Errors.forException(e),
          Optional.ofNullable(ErrorMessages.messageOf(e)));
    }
  }

  private void addChange(MetadataRecord record) {
    if (changes == MAX_CHANGES) {
      throw new PolicyViolationException(
          "Excessively large number of partitions per request: at most %s at once."
              .formatted(MAX_CHANGES));
    }
    changes++;
    add(record);
  }

  private void add(MetadataRecord record) {
    records.add(record);
    image = image.apply(List.of(record));
  }

  /**
   * Removes the balancer's move of a partition and pins the partition, so that the balancer does
   * not undo the operator's request, even if the partition is already in place. A cancellation
   * names no replicas, so it leaves an earlier pin as it is.
   */
  private void cancelMoveAndPin(Target target) {
    TopicPartition name = target.partition();
    PartitionId id =
        new PartitionId(image.topicByName(name.topic()).orElseThrow().id(), name.partition());
    image.balancer().move(id).ifPresent(_ -> add(BalancerChange.moveRemoved(id).record()));
    if (target.replicas().isPresent() || !image.balancer().pinned().containsKey(id)) {
      image.balancer().recordsToSetPin(id, true).forEach(this::add);
    }
  }

  private Optional<MetadataRecord> change(Target target) {
    TopicPartition name = target.partition();
    TopicImage topic =
        image
            .topicByName(name.topic())
            .orElseThrow(() ->
                new UnknownTopicOrPartitionException(
                    "Unable to find a topic named %s.".formatted(name.topic())));
    PartitionImage partition = topic.partitions().get(name.partition());
    if (partition == null) {
      throw new UnknownTopicOrPartitionException(
          "Unable to find partition %s:%s.".formatted(name.topic(), name.partition()));
    }
    Causes trigger =
        Causes.of(
            target.replicas().isPresent()
                ? Cause.Type.REASSIGNMENT_STARTED
                : Cause.Type.REASSIGNMENT_CANCELLED);
    PartitionChange change = new PartitionChange(elections, topic, name.partition(), trigger);
    return target
        .replicas()
        .map(wanted -> move(change, partition, wanted))
        .orElseGet(() -> cancel(change, partition, name, elections.rules(topic).unclean()))
        .record();
  }

  private PartitionChange move(
      PartitionChange change, PartitionImage partition, List<Integer> wanted) {
    ManualAssignment.check(image, wanted, partition.replicas(), -1);
    int replicas = Reassignment.targetReplicas(partition).size();
    if (!command.allowReplicationFactorChange() && wanted.size() != replicas) {
      throw new InvalidReplicationFactorException(
          "The replication factor is changed from %s to %s".formatted(replicas, wanted.size()));
    }
    return Reassignment.of(partition, wanted).applyTo(change, partition);
  }

  /**
   * Cancels a reassignment by returning the partition to its original replicas. If none of them is
   * in sync, this needs an unclean election, and is refused unless the topic allows that.
   */
  private static PartitionChange cancel(
      PartitionChange change, PartitionImage partition, TopicPartition name, boolean unclean) {
    if (!partition.isReassigning()) {
      throw new NoReassignmentInProgressException(Errors.NO_REASSIGNMENT_IN_PROGRESS.message());
    }
    List<Integer> original = Reassignment.originalReplicas(partition);
    if (original.isEmpty()) {
      throw new InvalidReplicaAssignmentException(
          "Invalid replica assignment: addingReplicas contains all replicas.");
    }
    List<Integer> inSync = intersection(partition.isr(), original);
    change.assign(original, List.of(), List.of());
    if (!inSync.isEmpty()) {
      return change.setIsr(inSync);
    }
    if (!unclean) {
      throw new InvalidReplicaAssignmentException(
          ("Unable to revert partition assignment for %s:%s because it would require an unclean"
                  + " leader election.")
              .formatted(name.topic(), name.partition()));
    }
    return change
        .setIsr(List.of(original.getFirst()))
        .setElectionType(PartitionChange.Election.UNCLEAN);
  }

  private static List<Integer> intersection(List<Integer> brokers, List<Integer> among) {
    return brokers.stream().filter(among::contains).toList();
  }
}
