package io.barnabas.metadata;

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
 * A topic on a node that is alone, with only its partitions' files left. Its settings are gone.
 *
 * @param lastLeaderEpochs by partition; -1 where none is known
 */
public record FoundTopic(String name, Uuid id, Map<Integer, Integer> lastLeaderEpochs) {
  /** No record is deleted until the retention is set, regardless of the cluster's defaults. */
  private static final Map<String, String> KEEPS_ALL =
      new TreeMap<>(
          Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"));

  /** The coordinators of these topics read the last record of each key. */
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

  /** Copies the map. */
  public FoundTopic {
    lastLeaderEpochs = Map.copyOf(lastLeaderEpochs);
  }

  /**
   * The facts that let the node serve the topic again. Numbers that may have been given out are
   * skipped, as in {@link SkippedNumbers}.
   */
  public List<Fact> facts(ClusterImage image, int broker) {
    List<Fact> facts = new ArrayList<>();
    facts.add(SkippedNumbers.ofProducers(image));
    facts.add(new Fact.TopicCreated(name, id));
    for (int number = 0; number <= Collections.max(lastLeaderEpochs.keySet()); number++) {
      int epoch = SkippedNumbers.leaderEpochAfter(lastLeaderEpochs.getOrDefault(number, -1));
      facts.add(
          new Fact.PartitionAdded(
              id,
              number,
              new PartitionImage(
                  List.of(broker), List.of(broker), PartitionImage.NO_LEADER, epoch, 0)));
    }
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
    (COMPACTED.contains(name) ? OF_COORDINATORS : KEEPS_ALL)
        .forEach(
            (setting, value) ->
                facts.add(new Fact.ConfigChanged(resource, setting, Optional.of(value))));
    return facts;
  }
}
