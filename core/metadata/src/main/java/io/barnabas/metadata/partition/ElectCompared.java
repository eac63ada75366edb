package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The command that elects the leaders which the controller has chosen by comparing logs: after a
 * crash of the replicas that could lead, or after a follower has proved that the last leader lost
 * records. It responds with the number of partitions that got a leader.
 */
public record ElectCompared(List<Choice> choices) implements Command<Integer> {
  public ElectCompared {
    choices = List.copyOf(choices);
  }

  /**
   * The replicas of one partition that have the newest records. They become the ISR, and one of
   * them leads.
   *
   * @param partitionEpoch the epoch of the partition state in which the logs were compared
   * @param newest the replicas with their broker epochs, because a broker that has restarted since
   *     it reported its log may have lost records
   */
  public record Choice(
      Uuid topicId, int partition, int partitionEpoch, List<AlterPartition.Member> newest) {
    public Choice {
      newest = List.copyOf(newest);
    }
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    Elections elections = new Elections(image);
    // Nodes of earlier releases cannot read the newer cause.
    Causes causes =
        Causes.of(
            ReleaseLevels.hasReplicaHealth(image) ? Cause.Type.LOGS_COMPARED : Cause.Type.RESTORE);
    List<MetadataRecord> records = new ArrayList<>();
    for (Choice choice : choices) {
      if (isCurrent(image, elections, choice)) {
        new PartitionChange(
                elections,
                image.topicById(choice.topicId()).orElseThrow(),
                choice.partition(),
                causes)
            .setIsr(choice.newest().stream().map(AlterPartition.Member::broker).toList())
            .electedRecord()
            .ifPresent(records::add);
      }
    }
    return new Decision<>(elections.compactRecords(records), records.size());
  }

  private static boolean isCurrent(ClusterImage image, Elections elections, Choice choice) {
    return image
        .partition(choice.topicId(), choice.partition())
        .filter(state -> state.partitionEpoch() == choice.partitionEpoch())
        .filter(
            state -> choice.newest().stream().allMatch(member -> canLead(elections, state, member)))
        .isPresent();
  }

  private static boolean canLead(
      Elections elections, PartitionImage state, AlterPartition.Member member) {
    return elections.broker(member.broker()).filter(it -> it.epoch() == member.epoch()).isPresent()
        && elections.isUnfencedWithDirectory(member.broker(), state.directoryOf(member.broker()));
  }
}
