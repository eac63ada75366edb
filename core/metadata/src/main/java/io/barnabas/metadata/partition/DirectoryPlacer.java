package io.barnabas.metadata.partition;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the data directory for a broker's new replica. Among the directories that are not
 * cordoned and, if possible, not full, it picks the one with the fewest replicas. The controller
 * chooses instead of the broker, so that the cluster knows from the first record on which replicas
 * are lost with a directory. For a single use by one thread.
 */
final class DirectoryPlacer {
  private final ClusterImage image;

  /** The number of replicas in each directory; null until it is first needed. */
  private @Nullable Map<Uuid, Integer> counts;

  DirectoryPlacer(ClusterImage image) {
    this.image = image;
  }

  /**
   * Chooses the directory for a new replica on a broker. Returns {@link PartitionImage#UNASSIGNED}
   * if the broker's directories are not known.
   */
  Uuid place(int broker) {
    BrokerImage found = image.brokers().get(broker);
    if (found == null || found.directories().isEmpty()) {
      return PartitionImage.UNASSIGNED;
    }
    List<Uuid> open =
        found.directories().stream().filter(each -> !found.cordoned().contains(each)).toList();
    List<Uuid> candidates = open.isEmpty() ? found.directories() : open;
    if (candidates.size() == 1) {
      return candidates.getFirst();
    }
    Map<Uuid, Integer> replicas = counts();
    Uuid emptiest =
        Collections.min(
            candidates,
            Comparator.comparing((Uuid each) -> found.full().contains(each))
                .thenComparingInt(each -> replicas.getOrDefault(each, 0)));
    replicas.merge(emptiest, 1, Integer::sum);
    return emptiest;
  }

  private Map<Uuid, Integer> counts() {
    Map<Uuid, Integer> known = counts;
    if (known == null) {
      known = new HashMap<>();
      for (TopicImage topic : image.topics().values()) {
        for (PartitionImage partition : topic.partitions().values()) {
          for (Uuid directory : partition.directories()) {
            known.merge(directory, 1, Integer::sum);
          }
        }
      }
      counts = known;
    }
    return known;
  }
}
