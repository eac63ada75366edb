package io.barnabas.diagnostics;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.settings.LiveSettings;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/** Counts offline, under-replicated and other unhealthy partitions, as of one metadata image. */
final class TopicHealth {
  private final ClusterImage image;
  private final Map<String, String> defaults;

  TopicHealth(ClusterImage image, LiveSettings settings) {
    this.image = image;
    defaults = settings.topicDefaults(image);
  }

  int minInsyncReplicas(TopicImage topic) {
    return Integer.parseInt(setting(topic, "min.insync.replicas", "1").trim());
  }

  boolean isCompacted(TopicImage topic) {
    return setting(topic, "cleanup.policy", "delete").contains("compact");
  }

  private String setting(TopicImage topic, String name, String byDefault) {
    Map<String, String> own =
        image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    return own.getOrDefault(name, defaults.getOrDefault(name, byDefault));
  }

  static int minIsr(PartitionImage partition, int minInsyncReplicas) {
    return PartitionImage.effectiveMinIsr(
        minInsyncReplicas, partition.replicas(), partition.addingReplicas());
  }

  static int replicationFactor(PartitionImage partition) {
    return partition.replicas().size() - partition.addingReplicas().size();
  }

  static boolean hasProblem(PartitionImage partition) {
    return partition.leader() == PartitionImage.NO_LEADER
        || partition.isr().size() < partition.replicas().size();
  }

  PartitionCounts count(TopicImage topic) {
    int minInsyncReplicas = minInsyncReplicas(topic);
    int offline = 0;
    int underReplicated = 0;
    int underMinIsr = 0;
    int reassigning = 0;
    for (PartitionImage partition : topic.partitions().values()) {
      int inSync = partition.isr().size();
      if (partition.leader() == PartitionImage.NO_LEADER) {
        offline++;
      } else {
        underReplicated += inSync < replicationFactor(partition) ? 1 : 0;
        underMinIsr += inSync < minIsr(partition, minInsyncReplicas) ? 1 : 0;
      }
      reassigning += partition.isReassigning() ? 1 : 0;
    }
    return new PartitionCounts(
        topic.partitions().size(), offline, underReplicated, underMinIsr, reassigning);
  }
}
