package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.protocol.Errors;

/**
 * A topic that continues a topic of another cluster, and so has a predetermined ID and leader
 * epochs. It is validated and placed like a topic that a client creates.
 *
 * @param leaderEpochs the initial leader epoch of each partition
 */
public record PresetTopic(String name, Uuid id, List<Integer> leaderEpochs) {
  public PresetTopic {
    leaderEpochs = List.copyOf(leaderEpochs);
  }

  /**
   * The records that create the topic.
   *
   * @param inherited the values for settings that the topic does not have
   * @throws org.apache.kafka.common.errors.ApiException if it is refused
   */
  public List<MetadataRecord> create(
      ClusterImage image,
      int replicationFactor,
      Map<String, String> settings,
      Map<String, String> inherited) {
    if (Uuid.RESERVED.contains(id) || image.topics().containsKey(id)) {
      throw new TopicExistsException("The id of topic '%s' is in use.".formatted(name));
    }
    Map<String, Optional<String>> configs = new HashMap<>();
    RemoteSegmentsTopic.withoutHiddenSettings(settings)
        .forEach((setting, value) -> configs.put(setting, Optional.of(value)));
    var topic =
        new CreateTopics.NewTopic(name, leaderEpochs.size(), replicationFactor, List.of(), configs);
    var defaults = new TopicDefaults(1, replicationFactor, inherited);
    var decision =
        new CreateTopics(List.of(topic), false, defaults, () -> id, PartitionQuota.UNLIMITED)
            .decide(image, 0);
    var result = decision.response().getFirst();
    return withEpochs(decision.records(), result.error(), result.message());
  }

  /**
   * Returns the records that add the partitions that the existing topic lacks. Throws an
   * ApiException if that is refused.
   */
  public List<MetadataRecord> grow(ClusterImage image) {
    var growth = new CreatePartitions.Growth(name, leaderEpochs.size(), Optional.empty());
    var command = new CreatePartitions(List.of(growth), false, PartitionQuota.UNLIMITED);
    var decision = new PartitionCreation(image, command, /* isOfClient= */ false).decide();
    var result = decision.response().getFirst();
    return withEpochs(decision.records(), result.error(), result.message());
  }

  private List<MetadataRecord> withEpochs(
      List<MetadataRecord> records, Errors error, Optional<String> message) {
    if (error != Errors.NONE) {
      throw error.exception(message.orElse(error.message()));
    }
    return records.stream().map(this::withEpoch).toList();
  }

  private MetadataRecord withEpoch(MetadataRecord record) {
    return record instanceof MetadataRecord.PartitionAdded(_, int number, PartitionImage state)
        ? new MetadataRecord.PartitionAdded(
            id,
            number,
            state.withLeaderAndIsr(state.changeToLeaderEpoch(number, leaderEpochs.get(number))))
        : record;
  }
}
