package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.List;

/**
 * The first facts of a cluster that goes on with a copy of its metadata, which may lack the last
 * entries. The numbers that these entries gave out are skipped, because brokers and clients may
 * still use them. With two leaders of one epoch, followers would confuse their records. With two
 * producers of one id, a partition would drop records as repeated.
 */
public final class SkippedNumbers {
  /** More leaders than a partition has between two entries that all controllers have. */
  private static final int LEADER_EPOCHS = 10_000;

  private static final long BROKER_EPOCHS = 1_000_000_000L;
  private static final long PRODUCER_IDS = 1_000_000_000L;

  private SkippedNumbers() {}

  /** The facts that skip the numbers. They change no leader. */
  public static List<Fact> after(ClusterImage image) {
    List<Fact> facts = new ArrayList<>();
    facts.add(
        new Fact.BrokerEpochsUsed(
            Math.max(image.lastBrokerEpoch(), image.version()) + BROKER_EPOCHS));
    facts.add(ofProducers(image));
    for (TopicImage topic : image.topics().values()) {
      List<Fact.LeaderAndIsr> led = new ArrayList<>();
      topic.partitions().forEach((number, state) -> led.add(ledLater(number, state)));
      facts.add(new Fact.LeadersChanged(topic.id(), led));
    }
    return facts;
  }

  /** Skips the ids that producers may have. */
  static Fact ofProducers(ClusterImage image) {
    return new Fact.ProducerIdsAllocated(image.nextProducerId() + PRODUCER_IDS);
  }

  /** An epoch that no leader has had, if the known epoch is about the newest. */
  static int leaderEpochAfter(int known) {
    return known + LEADER_EPOCHS;
  }

  private static Fact.LeaderAndIsr ledLater(int partition, PartitionImage state) {
    return new Fact.LeaderAndIsr(
        partition,
        state.leader(),
        state.isr(),
        state.elr(),
        leaderEpochAfter(state.leaderEpoch()),
        state.partitionEpoch() + LEADER_EPOCHS,
        state.doubted());
  }
}
