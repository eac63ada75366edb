package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * A topic of a standalone node that is recovered from its partitions' files alone. Its settings are
 * lost.
 *
 * @param lastLeaderEpochs the last leader epoch in each partition's log; -1 where none is known
 */
public record RecoveredTopic(String name, Uuid id, Map<Integer, Integer> lastLeaderEpochs) {
  /**
   * The settings of a recovered topic. They delete no record until an operator sets the retention,
   * whatever the cluster's defaults are.
   */
  private static final Map<String, String> KEEPS_ALL =
      new TreeMap<>(
          Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"));

  /**
   * The internal topics that are recovered as compacted, because their coordinators read only the
   * last record of each key.
   */
  private static final Set<String> COMPACTED =
      Set.of(Topic.GROUP_METADATA_TOPIC_NAME, TransactionTopic.NAME);

  private static final Map<String, String> OF_COORDINATORS =
      new TreeMap<>(
          Map.of(
              "cleanup.policy",
              "compact",
              "compression.type",
              "producer",
              "segment.bytes",
              "104857600"));

  public RecoveredTopic {
    lastLeaderEpochs = Map.copyOf(lastLeaderEpochs);
  }

  /**
   * Returns the metadata records that create the topic and the partitions that the image lacks.
   * Leader epochs that may have been used are skipped; see {@link SkippedEpochsAndIds}.
   */
  public List<MetadataRecord> records(ClusterImage image, int broker) {
    List<MetadataRecord> records = new ArrayList<>();
    Optional<TopicImage> known = image.topicById(id);
    if (known.isEmpty()) {
      records.add(new MetadataRecord.TopicCreated(name, id));
      ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
      (COMPACTED.contains(name) ? OF_COORDINATORS : KEEPS_ALL)
          .forEach((setting, value) ->
              records.add(new MetadataRecord.ConfigChanged(resource, setting, Optional.of(value))));
    }
    int first = known.map(topic -> topic.partitions().size()).orElse(0);
    for (int number = first; number <= Collections.max(lastLeaderEpochs.keySet()); number++) {
      int epoch = SkippedEpochsAndIds.leaderEpochAfter(lastLeaderEpochs.getOrDefault(number, -1));
      records.add(
          new MetadataRecord.PartitionAdded(
              id,
              number,
              new PartitionImage(
                  List.of(broker), List.of(broker), PartitionImage.NO_LEADER, epoch, 0)));
    }
    return records;
  }
}
