package io.barnabas.console.metrics;

import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The cluster's brokers and partitions, counted in one pass, because the maps of an image are slow
 * to iterate. Each node counts the active brokers and all partitions. Only the active controller
 * fills the other components.
 *
 * @param topics the number of partitions of each topic
 * @param offline a 1 for each partition without a leader
 * @param imbalanced the partitions that their preferred replica does not lead
 */
record ClusterCounts(
    boolean isActive,
    List<BrokerImage> brokers,
    int activeBrokers,
    List<Row> topics,
    List<Row> offline,
    long partitions,
    long imbalanced) {
  static ClusterCounts of(Controller controller) {
    return of(controller, true);
  }

  /**
   * Counts only the brokers, which is cheap. The topic and partition counts in the result are 0.
   */
  static ClusterCounts ofBrokers(Controller controller) {
    return of(controller, false);
  }

  private static ClusterCounts of(Controller controller, boolean withTopics) {
    boolean isActive = controller.isActive();
    ClusterImage image = controller.image();
    List<BrokerImage> brokers = List.copyOf(image.brokers().values());
    List<Row> topics = new ArrayList<>();
    List<Row> offline = new ArrayList<>();
    long partitions = 0;
    long imbalanced = 0;
    for (TopicImage topic : withTopics ? image.topics().values() : List.<TopicImage>of()) {
      partitions += topic.partitions().size();
      if (isActive) {
        imbalanced += count(topic, topics, offline);
      }
    }
    int active = (int) brokers.stream().filter(broker -> !broker.fenced()).count();
    return new ClusterCounts(
        isActive, isActive ? brokers : List.of(), active, topics, offline, partitions, imbalanced);
  }

  /**
   * Adds a topic's partition count and its offline partitions to the lists. Returns how many of its
   * partitions are not led by their preferred leader.
   */
  private static int count(TopicImage topic, List<Row> topics, List<Row> offline) {
    int imbalanced = 0;
    Labels labels = Labels.NONE.andTopic(topic.name());
    int size = topic.partitions().size();
    topics.add(new Row(labels, size));
    // An iterator for each topic would cost more than these lookups.
    for (int number = 0; number < size; number++) {
      PartitionImage partition = Objects.requireNonNull(topic.partitions().get(number));
      imbalanced += partition.leader() != partition.replicas().getFirst() ? 1 : 0;
      if (partition.leader() == PartitionImage.NO_LEADER) {
        offline.add(new Row(labels.andPartition(number), 1));
      }
    }
    return imbalanced;
  }

  long fencedBrokers() {
    return brokers.stream().filter(BrokerImage::fenced).count();
  }
}
