package io.barnabas.replica.manager;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Compares two states of a topic's metadata. Unchanged parts are the same objects in both, which
 * makes the comparison cheap.
 */
final class TopicChanges {
  private TopicChanges() {}

  /**
   * Returns the numbers of the partitions that have changed, in ascending order.
   *
   * @param before the earlier state, or null to return all partitions
   */
  static List<Integer> changedPartitions(@Nullable TopicImage before, TopicImage now) {
    List<Integer> changed = new ArrayList<>();
    now.partitions()
        .forEach((number, partition) -> {
          if (before == null || !partition.equals(before.partitions().get(number))) {
            changed.add(number);
          }
        });
    changed.sort(null);
    return changed;
  }

  /** Whether a topic's own settings differ between two metadata images. */
  static boolean haveSettingsChanged(TopicImage topic, ClusterImage before, ClusterImage now) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    return !Objects.equals(before.configs().get(resource), now.configs().get(resource));
  }

  static boolean hasReplicaOn(int nodeId, @Nullable TopicImage topic, int number) {
    PartitionImage partition = topic == null ? null : topic.partitions().get(number);
    return partition != null && partition.replicas().contains(nodeId);
  }
}
