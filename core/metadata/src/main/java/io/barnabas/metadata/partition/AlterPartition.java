package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The command by which a leader proposes new ISRs. Each partition is decided separately, and a
 * change may complete a reassignment. An accepted change raises the partition epoch even if it
 * changes nothing else, so a leader that missed the response to an earlier proposal knows that the
 * earlier one can no longer take effect.
 *
 * @param brokerEpoch the epoch of the leading broker
 */
public record AlterPartition(int brokerId, long brokerEpoch, List<Change> changes)
    implements Command<List<AlterPartition.Result>> {
  /**
   * The broker epoch that a leader sends for a replica whose real broker epoch it does not know.
   */
  public static final long UNKNOWN_EPOCH = -1;

  public AlterPartition {
    changes = List.copyOf(changes);
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  /**
   * Decides the proposed ISR changes, and responds with one result for each, in the same order.
   *
   * @throws org.apache.kafka.common.errors.StaleBrokerEpochException if the broker has registered
   *     again since, or is not registered
   */
  @Override
  public Decision<List<Result>> decide(ClusterImage image, long nowMs) {
    BrokerEpochCheck.check(image, brokerId, brokerEpoch);
    Elections elections = new Elections(image);
    Map<Uuid, Set<Integer>> seen = new HashMap<>();
    List<MetadataRecord> records = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (Change change : changes) {
      boolean first =
          seen.computeIfAbsent(change.topicId(), id -> new HashSet<>()).add(change.partition());
      Errors error = first ? check(image, elections, change) : Errors.INVALID_REQUEST;
      results.add(
          error == Errors.NONE
              ? applyIsrChange(image, elections, change, records)
              : change.refused(error));
    }
    return new Decision<>(records, results);
  }

  private Result applyIsrChange(
      ClusterImage image, Elections elections, Change change, List<MetadataRecord> records) {
    TopicImage topic = image.topicById(change.topicId()).orElseThrow();
    PartitionChange partition =
        new PartitionChange(elections, topic, change.partition(), causes(image, change))
            .setIsr(change.isr().stream().map(Member::broker).toList())
            .forceNewPartitionEpoch();
    partition.record().ifPresent(records::add);
    PartitionImage next = partition.nextState();
    return next.leader() == brokerId
        ? new Result(change.topicId(), change.partition(), Errors.NONE, Optional.of(next))
        : change.refused(Errors.NEW_LEADER_ELECTED);
  }

  private static Causes causes(ClusterImage image, Change change) {
    List<Integer> before =
        image.partition(change.topicId(), change.partition()).orElseThrow().isr();
    List<Cause> causes = new ArrayList<>();
    for (Member member : change.isr()) {
      if (!before.contains(member.broker())) {
        causes.add(Cause.of(Cause.Type.FOLLOWER_CAUGHT_UP, member.broker()));
      }
    }
    causes.addAll(change.removals());
    return new Causes(Cause.of(Cause.Type.LEADER_PROPOSAL), causes);
  }

  private Errors check(ClusterImage image, Elections elections, Change change) {
    Optional<TopicImage> topic = image.topicById(change.topicId());
    if (topic.isEmpty()) {
      return Errors.UNKNOWN_TOPIC_ID;
    }
    PartitionImage partition = topic.get().partitions().get(change.partition());
    if (partition == null) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    Errors error = checkEpochs(partition, change);
    return error == Errors.NONE ? checkMembers(image, elections, partition, change) : error;
  }

  private Errors checkEpochs(PartitionImage partition, Change change) {
    if (change.leaderEpoch() > partition.leaderEpoch()
        || change.partitionEpoch() > partition.partitionEpoch()) {
      // The leader has newer metadata than this image, so another controller must be active.
      return Errors.NOT_CONTROLLER;
    }
    if (change.leaderEpoch() < partition.leaderEpoch()) {
      return Errors.FENCED_LEADER_EPOCH;
    }
    if (brokerId != partition.leader()) {
      return Errors.INVALID_REQUEST;
    }
    return change.partitionEpoch() < partition.partitionEpoch()
        ? Errors.INVALID_UPDATE_VERSION
        : Errors.NONE;
  }

  private Errors checkMembers(
      ClusterImage image, Elections elections, PartitionImage partition, Change change) {
    Set<Integer> members = new HashSet<>();
    for (Member member : change.isr()) {
      if (!members.add(member.broker()) || !partition.replicas().contains(member.broker())) {
        return Errors.INVALID_REQUEST;
      }
    }
    if (!members.contains(brokerId) || change.recovering()) {
      return Errors.INVALID_REQUEST;
    }
    for (Member member : change.isr()) {
      BrokerImage broker = image.brokers().get(member.broker());
      boolean known =
          broker != null && (member.epoch() == UNKNOWN_EPOCH || member.epoch() == broker.epoch());
      Uuid directory = partition.directoryOf(member.broker());
      // A replica that is already in the ISR may stay although its broker is about to stop: it
      // leads as long as no other can.
      boolean eligible =
          partition.isr().contains(member.broker())
              ? elections.isUnfencedWithDirectory(member.broker(), directory)
              : elections.isOnline(member.broker(), directory);
      if (!known || !eligible || partition.needsRepair(member.broker())) {
        return Errors.INELIGIBLE_REPLICA;
      }
    }
    return Errors.NONE;
  }

  /**
   * A leader's proposal of the ISR of one partition.
   *
   * @param leaderEpoch the epoch in which it leads
   * @param partitionEpoch the epoch of the partition state on which the proposal is based
   * @param isr the proposed ISR, including the leader
   * @param recovering whether the leader is still recovering from an unclean election, which a
   *     Barnabas leader never reports
   * @param removals why followers leave the ISR, as far as the leader says
   */
  public record Change(
      Uuid topicId,
      int partition,
      int leaderEpoch,
      int partitionEpoch,
      List<Member> isr,
      boolean recovering,
      List<Cause> removals) {
    public Change {
      isr = List.copyOf(isr);
      removals = List.copyOf(removals);
    }

    private Result refused(Errors error) {
      return new Result(topicId, partition, error, Optional.empty());
    }
  }

  /**
   * A member of a proposed ISR.
   *
   * @param epoch the broker epoch with which it fetched, or {@link #UNKNOWN_EPOCH}
   */
  public record Member(int broker, long epoch) {}

  /**
   * The result of an ISR proposal for one partition.
   *
   * @param state the partition's new state; empty if the proposal was refused
   */
  public record Result(Uuid topicId, int partition, Errors error, Optional<PartitionImage> state) {}
}
