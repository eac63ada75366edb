package io.barnabas.metadata.cluster;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.ElectNewest;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.partition.RestoredMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Handles the brokers of a re-bootstrapped cluster. All brokers are fenced until they report again.
 * Otherwise brokers with lost disks would count as alive, and take the place of the surviving
 * broker.
 *
 * <p>A partition waits for brokers that the operator has given up (declared lost) only if no other
 * replica was in the ISR, because they may return with records that no other replica has. Once each
 * of them has returned without its disk, or was unregistered, {@link ElectNewest} elects the
 * replica with the newest remaining records.
 */
public final class RebootstrappedBrokers {
  private RebootstrappedBrokers() {}

  /**
   * Returns the first metadata records of a re-bootstrapped cluster, which fence all brokers and
   * clear the directories of those that were given up.
   *
   * @param givenUp the nodes that the operator has declared lost; may include nodes that are not
   *     brokers
   */
  public static List<MetadataRecord> records(ClusterImage image, Set<Integer> givenUp) {
    Cause cause = Cause.of(Cause.Type.REBOOTSTRAP);
    List<MetadataRecord> records = new ArrayList<>();
    for (BrokerImage broker : new TreeMap<>(image.brokers()).values()) {
      BrokerImage away =
          broker.withStateFrom(
              new MetadataRecord.BrokerChanged(
                  broker.id(), broker.epoch(), true, false, false, cause));
      // The cluster does not wait for a directory that the image does not list.
      records.add(
          new MetadataRecord.BrokerRegistered(
              givenUp.contains(broker.id()) ? away.withDirectories(List.of(), List.of()) : away,
              cause));
    }
    records.addAll(
        new Elections(image.apply(records))
            .changesWithoutBrokers(image.brokers().keySet(), Causes.of(cause)));
    return records;
  }

  /** Returns whether a broker was declared lost in a re-bootstrap, and has not registered since. */
  public static boolean isGivenUp(BrokerImage broker) {
    return broker.fenced() && broker.directories().isEmpty();
  }

  /**
   * Returns whether a partition is leaderless because all of its registered ISR and ELR members are
   * brokers that were declared lost, which may still return with its records.
   */
  public static boolean waitsForGivenUpBrokers(ClusterImage image, PartitionImage partition) {
    return partition.replicas().size() > 1
        && partition.leader() == PartitionImage.NO_LEADER
        && reliedOn(partition).anyMatch(image.brokers()::containsKey)
        && reliedOn(partition)
            .filter(image.brokers()::containsKey)
            .allMatch(broker -> isAwaited(image, partition, broker));
  }

  private static boolean isAwaited(ClusterImage image, PartitionImage partition, int broker) {
    BrokerImage found = image.brokers().get(broker);
    return found != null
        && isGivenUp(found)
        && !partition.directoryOf(broker).equals(PartitionImage.UNASSIGNED);
  }

  private static Stream<Integer> reliedOn(PartitionImage partition) {
    return Stream.of(partition.isr(), partition.elr()).flatMap(Collection::stream);
  }

  /**
   * Returns the records that start a comparison of all replicas for partitions that were waiting
   * for a given-up broker, now that it has returned or was unregistered, and no other broker is
   * left to wait for.
   *
   * @param after the image with the broker's new state
   */
  static List<MetadataRecord> recordsToStopWaitingFor(
      ClusterImage before, int broker, ClusterImage after) {
    List<MetadataRecord> records = new ArrayList<>();
    BrokerImage known = before.brokers().get(broker);
    if (known == null || !isGivenUp(known)) {
      return records;
    }
    for (TopicImage topic : after.topics().values()) {
      List<MetadataRecord.LeaderAndIsr> compared = new ArrayList<>();
      topic
          .partitions()
          .forEach((number, state) -> {
            PartitionImage earlier = before.partition(topic.id(), number).orElseThrow();
            if (reliedOn(earlier).anyMatch(each -> each == broker)
                && waitsForGivenUpBrokers(before, earlier)
                && isLost(after, state)) {
              compared.add(RestoredMetadata.changeToAwaitComparison(number, state));
            }
          });
      if (!compared.isEmpty()) {
        records.add(
            new MetadataRecord.LeadersChanged(topic.id(), compared, Causes.of(Cause.Type.RESTORE)));
      }
    }
    return records;
  }

  private static boolean isLost(ClusterImage image, PartitionImage partition) {
    return !RestoredMetadata.isAwaitingComparison(partition)
        && ElectNewest.hasNoCompleteReplicaToWaitFor(image, partition, Set.of())
        && partition.replicas().stream()
            .anyMatch(broker -> ElectNewest.mayHaveRecords(image, partition, broker));
  }
}
