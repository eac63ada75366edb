package io.barnabas.metadata.cluster;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;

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
  private static final long PRODUCER_IDS = 1_000_000_000L;

  private SkippedEpochsAndIds() {}

  /** The metadata records that skip the numbers. They change no leader. */
  public static List<MetadataRecord> after(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        new MetadataRecord.BrokerEpochsUsed(
            Math.max(image.lastBrokerEpoch(), image.version()) + BROKER_EPOCHS));
    records.add(ofProducers(image));
    for (TopicImage topic : image.topics().values()) {
      List<MetadataRecord.LeaderAndIsr> led = new ArrayList<>();
      topic.partitions().forEach((number, state) -> led.add(ledLater(number, state)));
      records.add(
          new MetadataRecord.LeadersChanged(topic.id(), led, Causes.of(Cause.Type.REBOOTSTRAP)));
    }
    return records;
  }

  /** Skips the ids that producers may have. */
  static MetadataRecord ofProducers(ClusterImage image) {
    return new MetadataRecord.ProducerIdsAllocated(image.nextProducerId() + PRODUCER_IDS);
  }

  /** An epoch that no leader has had, if the known epoch is about the newest. */
  static int leaderEpochAfter(int known) {
    return known + LEADER_EPOCHS;
  }

  private static MetadataRecord.LeaderAndIsr ledLater(int partition, PartitionImage state) {
    return new MetadataRecord.LeaderAndIsr(
        partition,
        state.leader(),
        state.isr(),
        state.elr(),
        leaderEpochAfter(state.leaderEpoch()),
        state.partitionEpoch() + LEADER_EPOCHS,
        state.doubted());
  }
}
