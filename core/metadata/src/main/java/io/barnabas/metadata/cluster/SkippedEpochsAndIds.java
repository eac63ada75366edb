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
 * Raises epochs and producer IDs when a cluster continues from a copy of its metadata that may lack
 * the last entries. The numbers that those entries assigned are skipped, because brokers and
 * clients may still use them. With two leaders in one epoch, followers would confuse their records.
 * With two producers of one ID, a partition would drop records as duplicates.
 */
public final class SkippedEpochsAndIds {
  /**
   * The number of leader and partition epochs that are skipped. It exceeds the number of leader
   * changes that a partition can have between two entries that all controllers have.
   */
  private static final int LEADER_EPOCHS = 10_000;

  private static final long BROKER_EPOCHS = 1_000_000_000L;

  /**
   * The minimum jump of the producer ID counter. Allocating blocks normally never advances the
   * counter this far.
   */
  private static final long PRODUCER_IDS = 1_000_000_000L;

  private static final long PRODUCER_IDS_PER_MS = 1_000;

  private SkippedEpochsAndIds() {}

  /**
   * Returns the records that skip broker epochs, producer IDs, leader epochs and partition epochs
   * after a re-bootstrap. They change no leader.
   */
  public static List<MetadataRecord> skipRecords(ClusterImage image, long nowMs) {
    return skipRecords(image, nowMs, Cause.of(Cause.Type.REBOOTSTRAP), (_, known) -> known);
  }

  /**
   * Returns the records that skip broker epochs, producer IDs, leader epochs and partition epochs,
   * when logs may have higher leader epochs than the image.
   *
   * @param usedEpoch gives a partition's highest used leader epoch, from the epoch in the image
   */
  public static List<MetadataRecord> skipRecords(
      ClusterImage image,
      long nowMs,
      Cause cause,
      ToIntBiFunction<TopicIdPartition, Integer> usedEpoch) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        new MetadataRecord.BrokerEpochsUsed(
            Math.max(image.lastBrokerEpoch(), image.version()) + BROKER_EPOCHS));
    records.add(skipProducerIdsRecord(image.nextProducerId(), nowMs));
    for (TopicImage topic : image.topics().values()) {
      List<MetadataRecord.LeaderAndIsr> led = new ArrayList<>();
      topic
          .partitions()
          .forEach((number, state) -> {
            TopicIdPartition id = new TopicIdPartition(topic.id(), number, topic.name());
            led.add(
                withSkippedEpochs(number, state, usedEpoch.applyAsInt(id, state.leaderEpoch())));
          });
      records.add(new MetadataRecord.LeadersChanged(topic.id(), led, Causes.of(cause)));
    }
    return records;
  }

  /**
   * Returns the record that raises the producer ID counter above all IDs that may be in use. The
   * new value depends on the time, because a lost counter or another cluster's may have jumped too,
   * and so that two jumps from the same backup differ.
   *
   * @param next the highest known value of the counter
   */
  public static MetadataRecord skipProducerIdsRecord(long next, long nowMs) {
    long byTime = nowMs * PRODUCER_IDS_PER_MS;
    return new MetadataRecord.ProducerIdsAllocated(
        Math.max(byTime, next + PRODUCER_IDS + Math.floorMod(byTime, PRODUCER_IDS)));
  }

  /**
   * Returns whether the producer ID counter has jumped since this ID was allocated, in which case
   * another producer may have the same ID.
   */
  public static boolean isSkipped(long producerId, ClusterImage image) {
    return hasJumpedBetween(producerId, image.nextProducerId());
  }

  /**
   * Returns whether two producer IDs are so far apart that the counter must have jumped between
   * them.
   */
  public static boolean hasJumpedBetween(long earlierId, long laterId) {
    return laterId - earlierId > PRODUCER_IDS;
  }

  /**
   * Returns a leader epoch that no leader has had, provided that the known epoch is close to the
   * newest.
   */
  public static int leaderEpochAfter(int known) {
    return known + LEADER_EPOCHS;
  }

  private static MetadataRecord.LeaderAndIsr withSkippedEpochs(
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
