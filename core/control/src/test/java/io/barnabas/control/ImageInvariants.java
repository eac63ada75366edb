package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Checks the rules that every image and every change must obey, whatever happens to the cluster.
 */
final class ImageInvariants {
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  /** A leadership that began with an election by an operator, which may lose records. */
  record Reign(Uuid topic, int partition, int leaderEpoch) {}

  private final Set<Reign> uncleanByHand;
  private final Map<Reign, Integer> leaders = new HashMap<>();
  private final Map<Integer, Long> brokerEpochs = new HashMap<>();

  /**
   * Checks one cluster.
   *
   * @param uncleanByHand the elections that operators asked for; may grow
   */
  ImageInvariants(Set<Reign> uncleanByHand) {
    this.uncleanByHand = uncleanByHand;
  }

  /**
   * Checks an entry.
   *
   * @throws AssertionError if it breaks a rule
   */
  void check(ClusterImage before, List<MetadataRecord> records, ClusterImage after) {
    ClusterImage image = before;
    for (MetadataRecord metadataRecord : records) {
      ClusterImage next = image.apply(List.of(metadataRecord));
      checkStep(image, metadataRecord, next);
      image = next;
    }
    require(image.digest() == after.digest(), "the facts one by one", image, after);
    require(after.version() == before.version() + 1, "versions", before.version(), after.version());
    require(after.topicIds().size() == after.topics().size(), "names of topics", after, "");
    for (TopicImage topic : after.topics().values()) {
      checkTopic(after, topic);
    }
  }

  private void checkTopic(ClusterImage image, TopicImage topic) {
    require(topic.id().equals(image.topicIds().get(topic.name())), "topic ids", topic, "");
    int count = topic.partitions().size();
    require(count > 0, "a topic is half made", topic, "");
    for (int number = 0; number < count; number++) {
      PartitionImage partition = image.partition(topic.id(), number).orElse(null);
      if (partition == null) {
        throw new AssertionError("a hole in the partitions of " + topic);
      }
      checkPartition(image, topic, partition);
    }
  }

  private void checkStep(ClusterImage before, MetadataRecord metadataRecord, ClusterImage after) {
    require(
        after.nextProducerId() >= before.nextProducerId(),
        "producer ids go back",
        metadataRecord,
        after);
    int epoch = before.activeController().epoch();
    require(
        after.activeController().epoch() >= epoch,
        "a controller's epoch goes back",
        metadataRecord,
        "");
    switch (metadataRecord) {
      case MetadataRecord.BrokerRegistered _ -> checkBrokers(before, after);
      case MetadataRecord.PartitionAdded(Uuid topic, int number, PartitionImage _) ->
          checkReign(after, topic, number);
      case MetadataRecord.PartitionChanged(Uuid topic, int number, PartitionImage _, _) ->
          checkChange(before, after, topic, number);
      case MetadataRecord.LeadersChanged(
              Uuid topic,
              List<MetadataRecord.LeaderAndIsr> changes,
              _) ->
          changes.forEach(each -> checkChange(before, after, topic, each.partition()));
      default -> {}
    }
  }

  private void checkBrokers(ClusterImage before, ClusterImage after) {
    for (BrokerImage broker : after.brokers().values()) {
      BrokerImage was = before.brokers().get(broker.id());
      long highest = brokerEpochs.getOrDefault(broker.id(), -1L);
      if (was == null || !was.incarnation().equals(broker.incarnation())) {
        require(broker.epoch() > highest, "a broker's epoch is used again", highest, broker);
      } else {
        require(broker.epoch() == was.epoch(), "an incarnation's epoch changed", was, broker);
      }
      brokerEpochs.put(broker.id(), broker.epoch());
    }
  }

  private static void checkPartition(
      ClusterImage image, TopicImage topic, PartitionImage partition) {
    List<Integer> isr = partition.isr();
    require(!isr.isEmpty() && isDistinctPartOf(isr, partition.replicas()), "isr", topic, partition);
    require(isDistinctPartOf(partition.elr(), partition.replicas()), "elr", topic, partition);
    require(
        !partition.trust().mayHaveOlderFiles()
            || (partition.leader() == PartitionImage.NO_LEADER && partition.elr().isEmpty()),
        "a leader or an ELR despite older files",
        topic,
        partition);
    require(partition.elr().stream().noneMatch(isr::contains), "elr in isr", topic, partition);
    require(
        partition.replicas().containsAll(partition.addingReplicas())
            && partition.replicas().containsAll(partition.removingReplicas()),
        "reassignment",
        topic,
        partition);
    int settled = partition.replicas().size() - partition.addingReplicas().size();
    int minimum = Math.min(minInsyncReplicas(image, topic), settled);
    require(
        partition.elr().isEmpty() || isr.size() < minimum,
        "eligible while records are acknowledged",
        topic,
        partition);
    if (partition.leader() != PartitionImage.NO_LEADER) {
      require(isr.contains(partition.leader()), "the leader is not in sync", topic, partition);
      require(
          isr.stream().allMatch(id -> isActive(image, id))
              || isr.stream().noneMatch(id -> isActive(image, id) || isFenced(image, id)),
          "a broker that is gone is in sync, or leads what another could",
          topic,
          partition);
    } else if (!partition.trust().mayHaveOlderFiles()) {
      // A replica that has crashed leads only after the comparison of the logs.
      require(
          isr.stream()
              .allMatch(id -> isFenced(image, id) || partition.trust().crashed().contains(id)),
          "nobody leads although one could",
          topic,
          partition);
    }
  }

  private static boolean isActive(ClusterImage image, int broker) {
    return image.broker(broker).filter(BrokerImage::isActive).isPresent();
  }

  private static boolean isFenced(ClusterImage image, int broker) {
    return image.broker(broker).filter(each -> !each.fenced()).isEmpty();
  }

  private static boolean isLeaving(ClusterImage image, int broker) {
    return !isActive(image, broker) && !isFenced(image, broker);
  }

  private static boolean isFull(ClusterImage image, int broker) {
    return image.broker(broker).filter(each -> !each.full().isEmpty()).isPresent();
  }

  private void checkChange(ClusterImage before, ClusterImage after, Uuid topicId, int number) {
    TopicImage topic = after.topicById(topicId).orElseThrow();
    PartitionImage was = before.partition(topicId, number).orElseThrow();
    PartitionImage is = after.partition(topicId, number).orElseThrow();
    require(is.partitionEpoch() == was.partitionEpoch() + 1, "partition epoch", was, is);
    require(is.leaderEpoch() >= was.leaderEpoch(), "leader epoch", was, is);
    require(
        is.leader() == was.leader() || is.leaderEpoch() > was.leaderEpoch(),
        "no new epoch",
        was,
        is);
    boolean eligible =
        is.leader() == PartitionImage.NO_LEADER
            || (was.isr().contains(is.leader()) && !was.trust().mayHaveOlderFiles())
            || was.elr().contains(is.leader());
    // A reassignment may end with a leader that joined the in-sync replicas in the same change. So
    // may the leadership of a broker that only waited for a successor, because it was leaving or
    // full.
    boolean joined =
        (was.isReassigning() && !is.isReassigning())
            || (isLeaving(before, was.leader()) && isLeaving(after, was.leader()))
            || isFull(after, was.leader());
    require(
        eligible
            || joined
            || isUncleanAllowed(before, topic)
            || isUncleanAllowed(after, topic)
            || uncleanByHand.contains(new Reign(topic.id(), number, is.leaderEpoch())),
        "an unclean election that nobody allowed",
        was,
        is);
    checkReign(after, topicId, number);
  }

  private void checkReign(ClusterImage image, Uuid topic, int number) {
    PartitionImage partition = image.partition(topic, number).orElseThrow();
    Reign reign = new Reign(topic, number, partition.leaderEpoch());
    Integer other = leaders.putIfAbsent(reign, partition.leader());
    require(
        other == null || other == partition.leader(), "two leaders of one epoch", other, partition);
  }

  private static boolean isUncleanAllowed(ClusterImage image, TopicImage topic) {
    return Boolean.parseBoolean(setting(image, topic, "unclean.leader.election.enable", "false"));
  }

  private static int minInsyncReplicas(ClusterImage image, TopicImage topic) {
    return Integer.parseInt(setting(image, topic, "min.insync.replicas", "1"));
  }

  private static String setting(
      ClusterImage image, TopicImage topic, String name, String otherwise) {
    String inCluster = image.configsOf(CLUSTER).getOrDefault(name, otherwise);
    return image
        .configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
        .getOrDefault(name, inCluster);
  }

  private static boolean isDistinctPartOf(List<Integer> some, List<Integer> all) {
    return all.containsAll(some) && new HashSet<>(some).size() == some.size();
  }

  private static void require(boolean condition, String what, Object before, Object after) {
    if (!condition) {
      throw new AssertionError("%s: %s, then %s".formatted(what, before, after));
    }
  }

  /** Whether an entry contains all of these records. */
  static boolean contains(List<MetadataRecord> entry, List<MetadataRecord> records) {
    return Collections.indexOfSubList(entry, records) >= 0;
  }
}
