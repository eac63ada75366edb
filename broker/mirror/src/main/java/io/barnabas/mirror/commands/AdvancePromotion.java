package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.metadata.settings.SchemasProtection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The controller command that moves mirror topics to another phase of their promotion, all or none.
 * It returns false and changes nothing if a topic, its settings or one of its leader epochs has
 * changed since the step was planned.
 *
 * @param seen the image on which the step was planned
 * @param next the new state of each topic
 */
public record AdvancePromotion(ClusterImage seen, Map<Uuid, MirrorTopic> next)
    implements Command<Boolean> {
  @Override
  public Decision<Boolean> decide(ClusterImage image, long nowMs) {
    if (!next.keySet().stream().allMatch(id -> isUnchanged(image, id))) {
      return new Decision<>(List.of(), false);
    }
    List<MetadataRecord> records = new ArrayList<>();
    if (next.values().stream().anyMatch(topic -> topic.phase() == Phase.PROMOTED)) {
      records.add(SkippedEpochsAndIds.skipProducerIdsRecord(image.nextProducerId(), nowMs));
    }
    new TreeMap<>(next)
        .forEach(
            (id, topic) -> records.addAll(MirrorEpochs.changeAndRaiseEpochs(image, id, topic)));
    image
        .topicByName(SchemasProtection.TOPIC)
        .filter(it -> next.containsKey(it.id()) && next.get(it.id()).phase() == Phase.PROMOTED)
        .ifPresent(it -> records.addAll(SchemasProtection.settingsAtPromotion(image, it)));
    return new Decision<>(records, true);
  }

  private boolean isUnchanged(ClusterImage image, Uuid id) {
    return image.mirrors().topic(id).equals(seen.mirrors().topic(id))
        && epochs(image, id).equals(epochs(seen, id))
        && settings(image, id).equals(settings(seen, id));
  }

  private static Map<String, String> settings(ClusterImage image, Uuid id) {
    String name = image.topicById(id).orElseThrow().name();
    return image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, name));
  }

  private static List<Integer> epochs(ClusterImage image, Uuid id) {
    return new TreeMap<>(image.topicById(id).orElseThrow().partitions())
        .values().stream().map(PartitionImage::leaderEpoch).toList();
  }

  @Override
  public String toString() {
    return "AdvancePromotion" + next.keySet();
  }
}
