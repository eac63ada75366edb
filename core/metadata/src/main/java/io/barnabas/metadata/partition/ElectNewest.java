package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The command that elects the replica with the newest remaining records after a restore from older
 * copies. All replicas have reported their logs by then.
 *
 * @param restored the brokers that report that no newer files than theirs exist
 */
public record ElectNewest(Set<Integer> restored, List<Newest> partitions)
    implements Command<Integer> {
  public ElectNewest {
    restored = Set.copyOf(restored);
    partitions = List.copyOf(partitions);
  }

  /**
   * The replica of one partition that has the newest records.
   *
   * @param partitionEpoch the epoch of the partition state in which the replicas were compared
   * @param leaderEpoch the epoch of the replica's last record
   */
  public record Newest(
      Uuid topicId, int partition, int partitionEpoch, int broker, int leaderEpoch) {}

  @Override
  public boolean mayHaveAnySize() {
    return true;
  }

  /**
   * Elects the chosen replicas of the partitions that are unchanged since the comparison, and
   * responds with the number of partitions that got a leader.
   */
  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    Elections elections = new Elections(image);
    List<MetadataRecord> records = new ArrayList<>();
    for (Newest each : partitions) {
      image
          .partition(each.topicId(), each.partition())
          .filter(found -> found.partitionEpoch() == each.partitionEpoch())
          .filter(found -> hasNoCompleteReplicaToWaitFor(image, found, restored))
          .ifPresent(found -> elect(image, elections, each, records));
    }
    return new Decision<>(elections.compactRecords(records), records.size());
  }

  private static void elect(
      ClusterImage image, Elections elections, Newest newest, List<MetadataRecord> records) {
    PartitionChange change =
        new PartitionChange(
                elections,
                image.topicById(newest.topicId()).orElseThrow(),
                newest.partition(),
                Causes.of(Cause.Type.RESTORE))
            .electWithPossibleLoss(newest.broker(), newest.leaderEpoch());
    if (change.nextState().leader() == newest.broker()) {
      change.record().ifPresent(records::add);
    }
  }

  /**
   * Returns whether a partition has no leader, and no replica that is known to have all
   * acknowledged records can still return.
   */
  public static boolean hasNoCompleteReplicaToWaitFor(
      ClusterImage image, PartitionImage partition, Set<Integer> restored) {
    return partition.leader() == PartitionImage.NO_LEADER
        && awaitedBrokers(image, partition, restored).isEmpty();
  }

  /**
   * Returns the brokers that a leaderless partition must wait for, because their newest files have
   * all acknowledged records. Only an operator ends that wait, by unregistering the broker or by
   * marking its older files as restored. A disk that has failed, is not mounted or is the wrong one
   * is still awaited.
   */
  public static List<Integer> awaitedBrokers(
      ClusterImage image, PartitionImage partition, Set<Integer> restored) {
    if (RestoredMetadata.isAwaitingComparison(partition)) {
      return List.of();
    }
    return Stream.concat(partition.isr().stream(), partition.elr().stream())
        .filter(broker ->
            partition.trust().mayHaveOlderFiles()
                ? image.brokers().containsKey(broker) && !restored.contains(broker)
                : mayHaveRecords(image, partition, broker) || mayComeBack(image, partition, broker))
        .toList();
  }

  /**
   * Whether a broker's lost directory may come back, or good files may replace its corrupt ones.
   * Directories from before the broker was unregistered do not count.
   */
  private static boolean mayComeBack(ClusterImage image, PartitionImage partition, int broker) {
    BrokerImage found = image.brokers().get(broker);
    return found != null
        && (partition.needsRepair(broker)
            || found.former().stream()
                .anyMatch(former -> former.id().equals(partition.directoryOf(broker))));
  }

  /**
   * Returns whether a broker may still have intact records of a partition: it is registered, still
   * has the replica's directory, and the replica needs no repair.
   */
  public static boolean mayHaveRecords(ClusterImage image, PartitionImage partition, int broker) {
    BrokerImage found = image.brokers().get(broker);
    return found != null
        && !partition.needsRepair(broker)
        && !Elections.isDirectoryGone(partition.directoryOf(broker), found.directories());
  }
}
