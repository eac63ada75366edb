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
 * Counts the cluster's brokers and partitions in one pass, because the maps of an image are slow to
 * go through. Each node counts the active brokers and all partitions. Only the active controller
 * fills the other fields.
 */
final class ClusterCounts {
  final boolean isActive;
  final List<BrokerImage> brokers = new ArrayList<>();
  int activeBrokers;
  int fencedBrokers;

  /** The number of partitions of each topic. */
  final List<Row> topics = new ArrayList<>();

  /** A 1 for each partition without a leader. */
  final List<Row> offline = new ArrayList<>();

  long partitions;

  /** The partitions that their preferred replica does not lead. */
  long imbalanced;

  private ClusterCounts(Controller controller, boolean withTopics) {
    isActive = controller.isActive();
    count(controller.image(), withTopics);
  }

  static ClusterCounts of(Controller controller) {
    return new ClusterCounts(controller, true);
  }

  /** Does not go through the topics, so their counts are 0. */
  static ClusterCounts ofBrokers(Controller controller) {
    return new ClusterCounts(controller, false);
  }

  private void count(ClusterImage image, boolean withTopics) {
    for (BrokerImage broker : image.brokers().values()) {
      activeBrokers += broker.fenced() ? 0 : 1;
      if (isActive) {
        brokers.add(broker);
        fencedBrokers += broker.fenced() ? 1 : 0;
      }
    }
    if (withTopics) {
      for (TopicImage topic : image.topics().values()) {
        partitions += topic.partitions().size();
        if (isActive) {
          count(topic);
        }
      }
    }
  }

  private void count(TopicImage topic) {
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
  }
}
