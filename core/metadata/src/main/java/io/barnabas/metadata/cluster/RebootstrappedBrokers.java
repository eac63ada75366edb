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
 * The brokers of a cluster that is re-bootstrapped. No broker takes part before it reports itself.
 * Otherwise brokers with lost disks would pass for alive, and take the place of the surviving
 * broker.
 *
 * <p>A partition waits for brokers that were given up only if no other replica was in the ISR. They
 * may come back with records that no other replica has. Once each of them has come back without its
 * disk, or was unregistered, the newest records that are left go on, by {@link ElectNewest}.
 */
public final class RebootstrappedBrokers {
  private RebootstrappedBrokers() {}

  /**
   * The first metadata records of such a cluster.
   *
   * @param givenUp brokers, and perhaps nodes that are no brokers
   */
  public static List<MetadataRecord> records(ClusterImage image, Set<Integer> givenUp) {
    Cause cause = Cause.of(Cause.Type.REBOOTSTRAP);
    List<MetadataRecord> records = new ArrayList<>();
    for (BrokerImage broker : new TreeMap<>(image.brokers()).values()) {
      BrokerImage away =
          broker.as(
              new MetadataRecord.BrokerChanged(
                  broker.id(), broker.epoch(), true, false, false, cause));
      // The cluster does not wait for a directory that the image does not name.
      records.add(
          new MetadataRecord.BrokerRegistered(
              givenUp.contains(broker.id()) ? away.in(List.of(), List.of()) : away, cause));
    }
    records.addAll(
        new Elections(image.apply(records)).without(image.brokers().keySet(), Causes.of(cause)));
    return records;
  }

  /** Whether a broker was given up, and has not been heard of since. */
  public static boolean isGivenUp(BrokerImage broker) {
    return broker.fenced() && broker.directories().isEmpty();
  }

  /**
   * Whether a partition has no leader because only such brokers may come back with all of its
   * records.
   */
  public static boolean areAwaited(ClusterImage image, PartitionImage partition) {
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
   * The changes for partitions that waited for a broker, now that it is back or unregistered. If a
   * partition has no broker left to wait for, its other replicas are compared.
   *
   * @param after with the broker as it is now
   */
  static List<MetadataRecord> withoutHope(ClusterImage before, int broker, ClusterImage after) {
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
                && areAwaited(before, earlier)
                && isLost(after, state)) {
              compared.add(RestoredMetadata.waiting(number, state));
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
    return !RestoredMetadata.isWaiting(partition)
        && ElectNewest.isLost(image, partition, Set.of())
        && partition.replicas().stream()
            .anyMatch(broker -> ElectNewest.mayHaveRecords(image, partition, broker));
  }
}
