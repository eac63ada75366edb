package io.barnabas.metadata.cluster;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntBiFunction;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The first metadata records of a cluster that goes on with a copy of its metadata, which may lack
 * the last entries. The numbers that these entries gave out are skipped, because brokers and
 * clients may still use them. With two leaders of one epoch, followers would confuse their records.
 * With two producers of one id, a partition would drop records as repeated.
 */
public final class SkippedEpochsAndIds {
  /** More leaders than a partition has between two entries that all controllers have. */
  private static final int LEADER_EPOCHS = 10_000;

  private static final long BROKER_EPOCHS = 1_000_000_000L;

  /** The least jump of the producer ids. Blocks alone do not take the counter so far. */
  private static final long PRODUCER_IDS = 1_000_000_000L;

  private static final long PRODUCER_IDS_PER_MS = 1_000;

  private SkippedEpochsAndIds() {}

  /** The metadata records that skip the numbers. They change no leader. */
  public static List<MetadataRecord> after(ClusterImage image, long nowMs) {
    return after(image, nowMs, Cause.of(Cause.Type.REBOOTSTRAP), (_, known) -> known);
  }

  /**
   * The same where more is known of the leader epochs than the image has.
   *
   * @param usedEpoch gives the highest epoch of a partition, from the one in the image
   */
  public static List<MetadataRecord> after(
      ClusterImage image,
      long nowMs,
      Cause cause,
      ToIntBiFunction<TopicIdPartition, Integer> usedEpoch) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        new MetadataRecord.BrokerEpochsUsed(
            Math.max(image.lastBrokerEpoch(), image.version()) + BROKER_EPOCHS));
    records.add(ofProducers(image.nextProducerId(), nowMs));
    for (TopicImage topic : image.topics().values()) {
      List<MetadataRecord.LeaderAndIsr> led = new ArrayList<>();
      topic
          .partitions()
          .forEach((number, state) -> {
            TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
            led.add(ledLater(number, state, usedEpoch.applyAsInt(id, state.leaderEpoch())));
          });
      records.add(new MetadataRecord.LeadersChanged(topic.id(), led, Causes.of(cause)));
    }
    return records;
  }

  /**
   * Skips the ids that producers may have. The time is the measure, because a lost counter or
   * another cluster's may have jumped too. It also keeps two jumps from one backup apart.
   *
   * @param next the highest counter that is known
   */
  public static MetadataRecord ofProducers(long next, long nowMs) {
    long byTime = nowMs * PRODUCER_IDS_PER_MS;
    return new MetadataRecord.ProducerIdsAllocated(
        Math.max(byTime, next + PRODUCER_IDS + Math.floorMod(byTime, PRODUCER_IDS)));
  }

  /** Whether the counter has jumped since it gave out an id, which another producer may have. */
  public static boolean isSkipped(long producerId, ClusterImage image) {
    return hasJumpedBetween(producerId, image.nextProducerId());
  }

  /** Whether the counter has jumped on its way from one producer id to another. */
  public static boolean hasJumpedBetween(long earlierId, long laterId) {
    return laterId - earlierId > PRODUCER_IDS;
  }

  /** An epoch that no leader has had, if the known epoch is about the newest. */
  public static int leaderEpochAfter(int known) {
    return known + LEADER_EPOCHS;
  }

  private static MetadataRecord.LeaderAndIsr ledLater(
      int partition, PartitionImage state, int usedEpoch) {
    return new MetadataRecord.LeaderAndIsr(
        partition,
        state.leader(),
        state.isr(),
        state.elr(),
        leaderEpochAfter(usedEpoch),
        state.partitionEpoch() + LEADER_EPOCHS,
        state.trust());
  }
}
